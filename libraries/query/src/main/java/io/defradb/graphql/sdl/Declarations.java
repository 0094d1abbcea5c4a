package io.defradb.graphql.sdl;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.schema.TypeDef;
import io.defradb.graphql.schema.TypeSystem;
import io.defradb.graphql.syntax.SdlDocument;
import java.util.List;

/**
 * Rejects unsupported {@code enum}, {@code input}, {@code scalar}, {@code union} and {@code
 * directive} declarations in a user's GraphQL schema (SDL). Built-in ones are accepted, because
 * editors and linters need them: {@code scalar DateTime}, {@code directive @index …}.
 */
final class Declarations {
  private Declarations() {}

  /** Throws INVALID_SCHEMA for the first unknown declaration; the message names an alternative. */
  static void check(TypeSystem own, List<SdlDocument.Declaration> declarations) {
    for (SdlDocument.Declaration declaration : declarations) {
      if (!isKnown(own, declaration)) {
        throw new DefraException(
            ErrorCode.INVALID_SCHEMA,
            declaration.keyword() + " is not supported: " + instead(declaration.keyword()),
            "Name",
            declaration.name());
      }
    }
  }

  private static boolean isKnown(TypeSystem own, SdlDocument.Declaration declaration) {
    if (declaration.keyword().equals("directive")) {
      return own.sdlDirective(declaration.name()) != null;
    }
    TypeDef type = own.type(declaration.name());
    return switch (declaration.keyword()) {
      case "enum" -> type instanceof TypeDef.EnumType;
      case "input" -> type instanceof TypeDef.InputType;
      case "scalar" -> type instanceof TypeDef.ScalarType;
      default -> false;
    };
  }

  private static String instead(String keyword) {
    return switch (keyword) {
      case "enum" -> "give its fields the type String";
      case "input" -> "the node generates the inputs of each type";
      case "scalar" -> "give its fields the type String, JSON or Blob";
      case "union" -> "relate to each of its types by a field of its own";
      default -> "use the directives that the node has";
    };
  }
}
