package io.defradb.connect.source.record;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.source.settings.ChangeFilter;
import io.defradb.connect.source.settings.FieldMask;
import io.defradb.connect.source.settings.FieldMasks;
import io.defradb.document.FieldKind;
import java.util.Collections;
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
