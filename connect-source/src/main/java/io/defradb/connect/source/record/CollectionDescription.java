package io.defradb.connect.source.record;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.source.settings.ChangeFilter;
import io.defradb.connect.source.settings.FieldMask;
import io.defradb.connect.source.settings.FieldMasks;
import io.defradb.document.FieldKind;
import io.defradb.document.LogicalType;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The name, version and field types of a DefraDB collection, from which the Kafka source builds the
 * schemas of its change events.
 *
 * @param ordinal number of the version within its collection, from 1, because Connect schemas have
 *     integer versions
 * @param fields stored fields and their types, in schema order
 * @param logicalTypes the types that fields had when the description was read
 */
public record CollectionDescription(
    String name,
    String schemaVersionId,
    int ordinal,
    Map<String, FieldKind> fields,
    Map<String, LogicalType> logicalTypes) {
  private static final String LINK_SUFFIX = "_id";

  public CollectionDescription {
    fields = Collections.unmodifiableMap(new LinkedHashMap<>(fields));
    logicalTypes = Map.copyOf(logicalTypes);
  }

  /** Creates a description without logical types. */
  public CollectionDescription(
      String name, String schemaVersionId, int ordinal, Map<String, FieldKind> fields) {
    this(name, schemaVersionId, ordinal, fields, Map.of());
  }

  /**
   * Returns the description with the logical types in the version member of the node's response.
   */
  public CollectionDescription withTypesOf(JsonNode version) {
    Map<String, LogicalType> types = new HashMap<>();
    version
        .path("Decimals")
        .forEach(field -> types.put(field.asText(), LogicalType.of(LogicalType.Base.NUMERIC)));
    for (JsonNode field : version.path("LogicalTypes")) {
      types.put(field.path("Name").asText(), LogicalType.parse(field.path("Type").asText()));
    }
    return new CollectionDescription(name, schemaVersionId, ordinal, fields, types);
  }

  /** Returns the version without fields that the filter excludes. */
  CollectionDescription only(ChangeFilter filter) {
    Map<String, FieldKind> selected = new LinkedHashMap<>(fields);
    selected.keySet().removeIf(field -> !isSent(field, filter));
    return new CollectionDescription(name, schemaVersionId, ordinal, selected, logicalTypes);
  }

  /** Returns whether the filter selects a field. A relation's name stands for its ID field, too. */
  boolean isSent(String field, ChangeFilter filter) {
    return filter.hasField(name, names(field));
  }

  /** Returns the names by which settings may name a field. */
  List<String> names(String field) {
    boolean isLink = fields.get(field) == FieldKind.ID && field.endsWith(LINK_SUFFIX);
    return isLink
        ? List.of(field, field.substring(0, field.length() - LINK_SUFFIX.length()))
        : List.of(field);
  }

  /** Returns the mask of a field; {@code null} = none. */
  @Nullable FieldMask mask(String field, FieldMasks masks) {
    return masks.of(name, names(field)).stream()
        .findFirst()
        .map(FieldMasks.Rule::mask)
        .orElse(null);
  }

  /**
   * Parses the schema member of a description. Fields without a scalar type are relations, which
   * store nothing.
   */
  public static CollectionDescription parse(JsonNode schema, int ordinal) {
    Map<String, FieldKind> fields = new LinkedHashMap<>();
    for (JsonNode field : schema.get("Fields")) {
      FieldKind kind =
          field.get("Kind").isInt() ? FieldKind.byNumber(field.get("Kind").asInt()) : null;
      String name = field.get("Name").asText();
      if (kind != null && !name.equals("_docID")) {
        fields.put(name, kind);
      }
    }
    return new CollectionDescription(
        schema.get("Name").asText(), schema.get("VersionID").asText(), ordinal, fields);
  }
}
