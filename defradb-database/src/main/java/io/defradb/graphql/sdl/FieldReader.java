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
import io.defradb.schema.SchemaFieldKind;
import io.defradb.schema.draft.CollectionDraft;
import io.defradb.schema.rule.FieldRules;
import java.util.Locale;
import java.util.Map;

/**
 * Converts a field definition in a GraphQL schema (SDL), with the field's own directives, into a
 * field of a new collection.
 */
final class FieldReader {
  private FieldReader() {}

  static CollectionDraft.Field read(String typeName, SdlDocument.Field field) {
    SchemaFieldKind kind = kind(typeName, field);
    CrdtType crdt = crdt(field, kind);
    Value defaultValue = null;
    int size = 0;
    for (Node.Directive directive : field.directives()) {
      if (directive.name().equals("default")) {
        defaultValue = DefaultDirectiveReader.read(field, directive);
      } else if (directive.name().equals("constraints")) {
        size = size(kind, directive);
      }
    }
    boolean isPrimary =
        field.directives().stream().anyMatch(directive -> directive.name().equals("primary"));
    String relationName =
        kind instanceof SchemaFieldKind.Named named
            ? relationName(field, typeName, named.name())
            : null;
    return new CollectionDraft.Field(
        field.name(), kind, crdt, relationName, isPrimary, defaultValue, size);
  }

  private static SchemaFieldKind kind(String typeName, SdlDocument.Field field) {
    if (field.type() instanceof TypeRef.NonNull) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA, "NonNull fields are not currently supported");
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
      // Nested lists are rejected, because other nodes crash on them.
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "no type found for given name",
          "Field",
          field.name(),
          "Kind",
          field.type());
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
          ErrorCode.INVALID_SCHEMA, "NonNull variants for type are not supported", "Type", name);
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

  private static CrdtType crdt(SdlDocument.Field field, SchemaFieldKind kind) {
    for (Node.Directive directive : field.directives()) {
      if (directive.name().equals("crdt")
          && directive.argument("type") instanceof Literal.EnumValue name) {
        CrdtType crdt = CRDTS.getOrDefault(name.name(), CrdtType.LWW);
        if (!FieldRules.canHold(crdt, kind)) {
          throw new DefraException(ErrorCode.INVALID_SCHEMA, FieldRules.mismatch(crdt, kind));
        }
        return crdt;
      }
    }
    return kind.isRelation() && kind.isArray() ? CrdtType.NONE : CrdtType.LWW;
  }

  private static final Map<String, CrdtType> CRDTS =
      Map.of("lww", CrdtType.LWW, "pncounter", CrdtType.PN_COUNTER, "pcounter", CrdtType.P_COUNTER);

  private static int size(SchemaFieldKind kind, Node.Directive directive) {
    Literal size = directive.argument("size");
    if (size == null) {
      return 0;
    }
    if (!kind.isArray()) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "size constraint can only be applied to array fields",
          "Actual",
          kind.text());
    }
    // The number of related documents cannot be limited.
    return size instanceof Literal.Int number && !kind.isRelation()
        ? Integer.parseInt(number.digits())
        : 0;
  }

  private static String relationName(SdlDocument.Field field, String host, String target) {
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
    String a = host.toLowerCase(Locale.ROOT);
    String b = target.toLowerCase(Locale.ROOT);
    return a.compareTo(b) < 0 ? a + "_" + b : b + "_" + a;
  }
}
