package io.defradb.schema;

import io.defradb.api.PublicApi;
import java.util.List;
import java.util.Optional;

/**
 * The name and fields of one version of a document collection, the part of its definition that is
 * identical on every node. Its version ID is a hash of it.
 */
@PublicApi
public record Schema(String root, String versionId, String name, List<SchemaField> fields) {
  public Schema {
    fields = List.copyOf(fields);
  }

  public Optional<SchemaField> field(String fieldName) {
    return fields.stream().filter(field -> field.name().equals(fieldName)).findFirst();
  }

  /** Returns whether an earlier version lacks a field, other than the key of a relation it has. */
  public boolean addsFieldsTo(Schema earlier) {
    return fields.stream()
        .map(SchemaField::name)
        .anyMatch(it -> earlier.field(it).isEmpty() && !earlier.hasRelationWithKey(it));
  }

  private boolean hasRelationWithKey(String key) {
    return fields.stream().anyMatch(it -> it.kind().isRelation() && key.equals(it.name() + "_id"));
  }
}
