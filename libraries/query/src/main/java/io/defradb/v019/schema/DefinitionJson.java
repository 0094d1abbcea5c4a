package io.defradb.v019.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.crdt.CrdtType;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonMembers;
import io.defradb.schema.CollectionDescription;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.Schema;
import io.defradb.schema.SchemaField;
import io.defradb.schema.SchemaFieldKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Parses the JSON in which another node exports one version of a collection, so that a migration
 * can recreate it with the same fields and IDs. The JSON has the form {@code {"version","schema"}}.
 * The IDs are used as given, because the exporting node has computed them. Safe for use by many
 * threads.
 */
public final class DefinitionJson {
  private static final String DOC_ID = "_docID";

  private DefinitionJson() {}

  /**
   * Parses one definition.
   *
   * @throws DefraException INVALID_PATCH when a field has the wrong type, INVALID_SCHEMA for a
   *     field without a kind
   */
  public static CollectionVersion read(JsonNode definition) {
    JsonMembers members = Shapes.DECODER.read(definition, Shapes.DEFINITION);
    CollectionDescription description = CollectionJson.read(members.get("version"));
    Schema schema = SchemaJson.read(members.get("schema"));
    List<CollectionField> fields = new ArrayList<>();
    for (CollectionDescription.Field field : description.fields()) {
      fields.add(field(field, schema.field(field.name())));
    }
    return new CollectionVersion(
        description.name(),
        description.versionId(),
        description.collectionId(),
        description.sources(),
        fields,
        description.indexes(),
        description.policy(),
        description.isActive(),
        description.isMaterialized(),
        description.isBranchable(),
        description.isEmbeddedOnly(),
        description.vectorEmbeddings(),
        schema,
        List.of(),
        description.identity());
  }

  private static CollectionField field(
      CollectionDescription.Field described, Optional<SchemaField> shared) {
    SchemaFieldKind local = described.kind();
    SchemaFieldKind kind =
        local != null ? local : shared.map(SchemaField::kind).orElseThrow(() -> noKind(described));
    boolean isKey = isId(kind) && !described.name().equals(DOC_ID);
    // Descriptions have the kind of a relation and its key, unless a patch added them.
    boolean isPatched = local == null && (kind.isRelation() || isKey);
    CrdtType crdt = shared.map(SchemaField::crdt).orElse(CrdtType.NONE);
    return new CollectionField(
        described.name(),
        kind,
        isKey && shared.isPresent() && crdt == CrdtType.NONE ? CrdtType.LWW : crdt,
        described.relationName(),
        kind.isRelation() && shared.isPresent(),
        shared.isPresent(),
        isPatched,
        defaultValue(described.defaultValue(), kind),
        described.size(),
        false,
        described.deprecation());
  }

  private static boolean isId(SchemaFieldKind kind) {
    return kind instanceof SchemaFieldKind.Scalar scalar && scalar.kind() == FieldKind.ID;
  }

  /** Converts a number to the field's kind, because JSON numbers are parsed as floats. */
  private static @Nullable Value defaultValue(@Nullable Value read, SchemaFieldKind kind) {
    if (read instanceof Value.Int large
        && !kind.equals(new SchemaFieldKind.Scalar(FieldKind.INT))) {
      return defaultValue(new Value.Float64((double) large.value()), kind);
    }
    if (read instanceof Value.Float64 number && kind instanceof SchemaFieldKind.Scalar scalar) {
      return switch (scalar.kind()) {
        case INT -> new Value.Int((long) number.value());
        case FLOAT32 -> new Value.Float32((float) number.value());
        default -> number;
      };
    }
    return read;
  }

  private static DefraException noKind(CollectionDescription.Field field) {
    return new DefraException(
        ErrorCode.INVALID_SCHEMA, "a field has no kind", "Field", field.name());
  }
}
