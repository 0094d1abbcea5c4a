package io.defradb.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes one collection version of the old node for {@code defradb migrate}: its name, IDs,
 * fields, and whether it is active, a view or access-controlled.
 *
 * @param viewSource name of the collection or view that a view reads
 * @param fields fields with values, including relation keys
 * @param lensPaths lens modules that migrate its documents from older versions
 */
record CollectionInfo(
    String name,
    String versionId,
    String collectionId,
    boolean isActive,
    boolean isView,
    String viewSource,
    boolean isMaterialized,
    boolean isBranchable,
    boolean isProtected,
    List<String> fields,
    List<String> lensPaths) {

  /**
   * Parses a collection definition.
   *
   * @param definition {@code {"version","schema"}}
   */
  static CollectionInfo of(JsonNode definition) {
    JsonNode version = definition.path("version");
    boolean isView = version.path("IsEmbeddedOnly").asBoolean();
    List<String> lensPaths = new ArrayList<>();
    for (JsonNode source : version.path("Sources")) {
      isView |= source.has("Query");
      source.at("/Transform/Lenses").forEach(lens -> lensPaths.add(lens.path("Path").asText()));
    }
    List<String> fields = new ArrayList<>();
    for (JsonNode field : definition.path("schema").path("Fields")) {
      if (field.path("Kind").isNumber() && !field.path("Name").asText().equals("_docID")) {
        fields.add(field.path("Name").asText());
      }
    }
    return new CollectionInfo(
        version.path("Name").asText(),
        version.path("VersionID").asText(),
        version.path("CollectionID").asText(),
        version.path("IsActive").asBoolean(),
        isView,
        version.at("/Sources/0/Query/Name").asText(),
        version.path("IsMaterialized").asBoolean(),
        version.path("IsBranchable").asBoolean(),
        !version.path("Policy").isNull() && !version.path("Policy").isMissingNode(),
        fields,
        lensPaths);
  }

  boolean hasDocuments() {
    return isActive && !isView;
  }
}
