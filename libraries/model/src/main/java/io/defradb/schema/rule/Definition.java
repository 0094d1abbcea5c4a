package io.defradb.schema.rule;

import io.defradb.schema.CollectionDescription;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.Schema;
import io.defradb.schema.SchemaField;
import io.defradb.schema.SchemaFieldKind;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A collection's definition as schema validation rules inspect it: the schema of its fields, and
 * its settings such as name, indexes and access policy. A description that a patch adds has an
 * empty schema, and a schema on its own has an empty description.
 */
public record Definition(CollectionDescription version, Schema schema) {
  private static final Schema NO_SCHEMA = new Schema("", "", "", List.of());

  public static Definition of(CollectionVersion version) {
    return new Definition(CollectionDescription.of(version), version.schema());
  }

  static Definition of(Schema schema) {
    return new Definition(CollectionDescription.NONE, schema);
  }

  /** Returns the definition of a description that a patch adds, which has no schema. */
  public static Definition added(CollectionDescription description) {
    return new Definition(description, NO_SCHEMA);
  }

  /** Returns a field as errors name it: {@code Type.field}. */
  String place(String fieldName) {
    return schema.name() + "." + fieldName;
  }

  boolean isViewOrEmbedded() {
    return version.isView() || version.isEmbeddedOnly();
  }

  boolean isList(String fieldName) {
    SchemaFieldKind kind = kind(fieldName);
    return kind != null && kind.isArray();
  }

  boolean hasField(String name) {
    return version.field(name).isPresent();
  }

  boolean isInSchema(String fieldName) {
    return schema.field(fieldName).isPresent();
  }

  /** Returns the kind of a field, from the schema or the description; null if neither has it. */
  @Nullable SchemaFieldKind kind(String fieldName) {
    Optional<SchemaFieldKind> shared = schema.field(fieldName).map(SchemaField::kind);
    return shared.isPresent()
        ? shared.get()
        : version.field(fieldName).map(CollectionDescription.Field::kind).orElse(null);
  }
}
