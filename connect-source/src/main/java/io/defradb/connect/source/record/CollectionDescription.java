package io.defradb.connect.source.record;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.source.settings.ChangeFilter;
import io.defradb.document.FieldKind;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The name, version and field types of a DefraDB collection, from which the Kafka source builds the
 * schemas of its change events.
 *
 * @param ordinal number of the version within its collection, from 1, because Connect schemas have
 *     integer versions
 * @param fields stored fields and their types, in schema order
 */
public record CollectionDescription(
    String name, String schemaVersionId, int ordinal, Map<String, FieldKind> fields) {
  private static final String LINK_SUFFIX = "_id";

  public CollectionDescription {
    fields = Collections.unmodifiableMap(new LinkedHashMap<>(fields));
  }

  /** Returns the version without fields that the filter excludes. */
  CollectionDescription only(ChangeFilter filter) {
    Map<String, FieldKind> selected = new LinkedHashMap<>(fields);
    selected.keySet().removeIf(field -> !isSent(field, filter));
    return new CollectionDescription(name, schemaVersionId, ordinal, selected);
  }

  /** Returns whether the filter selects a field. A relation's name stands for its ID field, too. */
  boolean isSent(String field, ChangeFilter filter) {
    boolean isLink = fields.get(field) == FieldKind.ID && field.endsWith(LINK_SUFFIX);
    return filter.hasField(
        name,
        isLink
            ? List.of(field, field.substring(0, field.length() - LINK_SUFFIX.length()))
            : List.of(field));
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
