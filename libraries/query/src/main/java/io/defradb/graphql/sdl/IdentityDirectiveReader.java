package io.defradb.graphql.sdl;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.Node;
import io.defradb.graphql.syntax.SdlDocument;
import io.defradb.schema.DocumentIdentity;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the directives {@code @key}, {@code @generated} and {@code @decimal} of a type and of its
 * fields.
 */
final class IdentityDirectiveReader {
  private IdentityDirectiveReader() {}

  static DocumentIdentity read(SdlDocument.Type type) {
    return new DocumentIdentity(
        fields(type, "key"),
        fields(type, "generated"),
        fields(type, "decimal"),
        LogicalDirectiveReader.read(type));
  }

  /** Returns the fields that have the directive, or that the type's directive lists. */
  private static List<String> fields(SdlDocument.Type type, String name) {
    List<String> marked = new ArrayList<>();
    for (SdlDocument.Field field : type.fields()) {
      Node.Directive directive = find(field.directives(), name);
      if (directive != null) {
        if (!directive.arguments().isEmpty()) {
          throw invalid(name, "takes no arguments on a field", field.place(type.name()));
        }
        marked.add(field.name());
      }
    }
    Node.Directive directive = find(type.directives(), name);
    if (directive == null) {
      return marked;
    }
    if (!marked.isEmpty() && !name.equals("decimal")) {
      throw invalid(name, "can be on the type or on its fields, but not on both", type.name());
    }
    Literal fields = directive.argument("fields");
    List<String> listed = fields == null ? List.of() : SdlReader.texts(fields);
    if (listed.isEmpty()) {
      throw invalid(name, "on a type needs a list such as (fields: [\"id\"])", type.name());
    }
    marked.addAll(listed);
    return marked;
  }

  private static Node.@Nullable Directive find(List<Node.Directive> directives, String name) {
    return directives.stream().filter(it -> it.name().equals(name)).findFirst().orElse(null);
  }

  private static DefraException invalid(String directive, String text, String place) {
    return new DefraException(
        ErrorCode.INVALID_SCHEMA, "@" + directive + " " + text, "Place", place);
  }
}
