package io.defradb.graphql.sdl;

import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.Node;
import io.defradb.graphql.syntax.SdlDocument;
import io.defradb.graphql.syntax.TypeRef;
import io.defradb.graphql.validation.Scalars;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses the {@code @default} directive in a GraphQL schema (SDL) into the default value of a
 * field. The directive has exactly one argument, which depends on the type of the field.
 */
final class DefaultDirectiveReader {
  private static final Map<String, String> ARGUMENTS =
      Map.of(
          "String", "string",
          "Boolean", "bool",
          "Int", "int",
          "Float", "float",
          "Float32", "float32",
          "Float64", "float64",
          "DateTime", "dateTime",
          "JSON", "json",
          "Blob", "blob");

  private DefaultDirectiveReader() {}

  /** Returns the name of the argument for a type; null if the type cannot have a default. */
  static @Nullable String argument(String typeName) {
    return ARGUMENTS.get(typeName);
  }

  static Value read(SdlDocument.Field field, Node.Directive directive) {
    String typeName = field.type() instanceof TypeRef.Named named ? named.name() : "List";
    String argumentName = argument(typeName);
    if (argumentName == null) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "default value is not allowed for this field type",
          "Name",
          field.name(),
          "Type",
          typeName);
    }
    if (directive.arguments().size() != 1) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "default value must specify one argument",
          "Field",
          field.name());
    }
    Node.Argument argument = directive.arguments().getFirst();
    if (!argument.name().equals(argumentName)) {
      throw mismatch(field.name(), argumentName, argument.name());
    }
    if (argument.value() instanceof Literal.Null) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "default value is invalid",
          "Field",
          field.name(),
          "Arg",
          argumentName);
    }
    try {
      return Scalars.ofLiteral(
          typeName, argument.value(), name -> Value.NULL, ValueConverter.EXACT);
    } catch (DefraException rejected) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "default value is invalid",
          Map.of("Field", field.name()),
          rejected);
    }
  }

  private static DefraException mismatch(String field, String expected, String actual) {
    var context = new LinkedHashMap<String, Object>();
    context.put("Name", field);
    context.put("Expected", expected);
    context.put("Actual", actual);
    return new DefraException(
        ErrorCode.INVALID_SCHEMA, "default value type must match field type", context, null);
  }
}
