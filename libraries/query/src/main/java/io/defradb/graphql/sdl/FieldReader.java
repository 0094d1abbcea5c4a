package io.defradb.graphql.sdl;

import io.defradb.crdt.CrdtType;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.Node;
import io.defradb.graphql.syntax.SdlDocument;
import io.defradb.graphql.syntax.TypeRef;
import io.defradb.schema.CollectionField;
import io.defradb.schema.RelationSides;
import io.defradb.schema.SchemaFieldKind;
import io.defradb.schema.draft.CollectionDraft;
import io.defradb.schema.rule.FieldRules;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts a field definition in a GraphQL schema (SDL), with the field's own directives, into a
 * field of a new collection.
 */
final class FieldReader {
  private FieldReader() {}

  static CollectionDraft.Field read(String typeName, SdlDocument.Field field) {
    SchemaFieldKind kind = kind(typeName, field);
    CrdtType crdt = crdt(typeName, field, kind);
    checkDirectives(typeName, field, kind);
    Value defaultValue = null;
    int size = 0;
    for (Node.Directive directive : field.directives()) {
      if (directive.name().equals("default")) {
        defaultValue = DefaultDirectiveReader.read(field, directive);
      } else if (directive.name().equals("constraints")) {
        size = size(typeName, field, kind, directive);
      }
    }
    if (crdt == CrdtType.P_COUNTER && isNegative(defaultValue)) {
      throw error("a pcounter cannot start below 0", typeName, field, "use a pncounter");
    }
    String given = givenRelationName(field);
    String relationName =
        given == null && kind instanceof SchemaFieldKind.Named named
            ? RelationSides.defaultName(typeName, named.name())
            : given;
    return new CollectionDraft.Field(
        field.name(),
        kind,
        crdt,
        relationName,
        given != null,
        has(field, "primary"),
        defaultValue,
        size,
        deprecation(field));
  }

  /** Returns the reason of {@code @deprecated}; null without it, and for {@code reason: null}. */
  private static @Nullable String deprecation(SdlDocument.Field field) {
    for (Node.Directive directive : field.directives()) {
      if (directive.name().equals("deprecated")) {
        Literal reason = directive.argument("reason");
        if (reason == null) {
          return CollectionField.DEFAULT_DEPRECATION;
        }
        return reason instanceof Literal.Text text ? text.value() : null;
      }
    }
    return null;
  }

  private static boolean isNegative(@Nullable Value value) {
    return switch (value) {
      case Value.Int(long integer) -> integer < 0;
      case Value.Float64(double wide) -> wide < 0;
      case Value.Float32(float narrow) -> narrow < 0;
      case null, default -> false;
    };
  }

  private static boolean has(SdlDocument.Field field, String directive) {
    return field.directives().stream().anyMatch(it -> it.name().equals(directive));
  }

  /** Rejects directives that would have no effect on a field of this kind. */
  private static void checkDirectives(
      String typeName, SdlDocument.Field field, SchemaFieldKind kind) {
    if (has(field, "relation") && !kind.isRelation()) {
      throw error("@relation is for relations only", typeName, field, "remove it");
    }
    if (has(field, "primary") && !kind.isRelation()) {
      throw error(
          "@primary is for relations only",
          typeName,
          field,
          "for unique values, use @index(unique: true)");
    }
    if (has(field, "primary") && kind.isArray()) {
      throw error(
          "a list cannot be the primary side of a relation",
          typeName,
          field,
          "remove @primary, the single side stores the link");
    }
  }

  private static DefraException error(
      String text, String typeName, SdlDocument.Field field, String remedy) {
    return new DefraException(
        ErrorCode.INVALID_SCHEMA, text, "Place", field.place(typeName), "Remedy", remedy);
  }

  private static SchemaFieldKind kind(String typeName, SdlDocument.Field field) {
    if (field.type() instanceof TypeRef.NonNull) {
      throw error(
          "NonNull fields are not currently supported",
          typeName,
          field,
          "remove the ! after the type, every field is optional");
    }
    if (field.type() instanceof TypeRef.ListOf list) {
      return list(typeName, field, list.element());
    }
    String name = field.type().baseName();
    if (name.isEmpty()) {
      throw notSpecified(typeName, field);
    }
    FieldKind kind = FieldKind.bySdl(name);
    return kind == null ? new SchemaFieldKind.Named(name, false) : new SchemaFieldKind.Scalar(kind);
  }

  private static SchemaFieldKind list(String typeName, SdlDocument.Field field, TypeRef element) {
    TypeRef inner = element instanceof TypeRef.NonNull nonNull ? nonNull.inner() : element;
    if (inner instanceof TypeRef.ListOf) {
      // Nested lists are rejected, because the Go node crashes on them.
      throw new DefraException(
              ErrorCode.INVALID_SCHEMA,
              "no type found for given name",
              "Field",
              field.name(),
              "Kind",
              field.type())
          .with("Place", field.place(typeName))
          .with("Remedy", "use JSON for a list of lists");
    }
    String name = inner.baseName();
    if (name.isEmpty()) {
      throw notSpecified(typeName, field);
    }
    FieldKind kind = FieldKind.bySdl(field.type().toString());
    if (kind != null) {
      return new SchemaFieldKind.Scalar(kind);
    }
    if (element instanceof TypeRef.NonNull) {
      throw new DefraException(
              ErrorCode.INVALID_SCHEMA, "NonNull variants for type are not supported", "Type", name)
          .with("Place", field.place(typeName))
          .with("Remedy", "remove the ! inside the list");
    }
    return new SchemaFieldKind.Named(name, true);
  }

  private static DefraException notSpecified(String typeName, SdlDocument.Field field) {
    return new DefraException(
        ErrorCode.INVALID_SCHEMA,
        "field type not specified",
        "Object",
        typeName,
        "Field",
        field.name());
  }

  private static CrdtType crdt(String typeName, SdlDocument.Field field, SchemaFieldKind kind) {
    for (Node.Directive directive : field.directives()) {
      if (directive.name().equals("crdt")
          && directive.argument("type") instanceof Literal.EnumValue name) {
        CrdtType crdt = CRDTS.getOrDefault(name.name(), CrdtType.LWW);
        if (!FieldRules.canHold(crdt, kind)) {
          throw error(
              FieldRules.mismatch(crdt, kind), typeName, field, "use Int or Float for a counter");
        }
        return crdt;
      }
    }
    return kind.isRelation() && kind.isArray() ? CrdtType.NONE : CrdtType.LWW;
  }

  private static final Map<String, CrdtType> CRDTS =
      Map.of("lww", CrdtType.LWW, "pncounter", CrdtType.PN_COUNTER, "pcounter", CrdtType.P_COUNTER);

  private static int size(
      String typeName, SdlDocument.Field field, SchemaFieldKind kind, Node.Directive directive) {
    Literal size = directive.argument("size");
    if (size == null) {
      return 0;
    }
    if (!kind.isArray()) {
      throw new DefraException(
              ErrorCode.INVALID_SCHEMA,
              "size constraint can only be applied to array fields",
              "Actual",
              kind.text())
          .with("Place", field.place(typeName));
    }
    if (kind.isRelation()) {
      throw error(
          "the number of related documents cannot be limited",
          typeName,
          field,
          "remove @constraints");
    }
    int length = size instanceof Literal.Int number ? Integer.parseInt(number.digits()) : 0;
    if (length < 0) {
      throw error(
          "the size of a list cannot be negative",
          typeName,
          field,
          "give its length, or 0 for any");
    }
    return length;
  }

  private static @Nullable String givenRelationName(SdlDocument.Field field) {
    for (Node.Directive directive : field.directives()) {
      Literal name = directive.name().equals("relation") ? directive.argument("name") : null;
      if (name != null) {
        if (!(name instanceof Literal.Text text)) {
          throw new DefraException(
              ErrorCode.INVALID_SCHEMA,
              "unexpected type. Property: Relationship name, Expected: string, Actual: <nil>");
        }
        return text.value();
      }
    }
    return null;
  }
}
