package io.defradb.graphql.schema;

import io.defradb.graphql.syntax.TypeRef;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a named type in the GraphQL schema: an object type, an input type, an enum or a
 * scalar. Its members are sorted by name; a missing description is empty.
 */
public sealed interface TypeDef {
  String name();

  String description();

  record ObjectType(String name, String description, Map<String, Field> fields)
      implements TypeDef {}

  record InputType(String name, String description, Map<String, Input> fields) implements TypeDef {}

  /**
   * An enum.
   *
   * @param values descriptions by value
   */
  record EnumType(String name, String description, Map<String, String> values) implements TypeDef {}

  record ScalarType(String name, String description) implements TypeDef {}

  /**
   * A field of an object.
   *
   * @param isHidden whether this is an alternative name of a field: valid in requests, but not
   *     shown by introspection
   * @param deprecation reason for the deprecation; null if not deprecated
   */
  record Field(
      String name,
      String description,
      Map<String, Input> arguments,
      TypeRef type,
      boolean isHidden,
      @Nullable String deprecation) {
    Field deprecated(@Nullable String reason) {
      return new Field(name, description, arguments, type, isHidden, reason);
    }
  }

  /**
   * An argument, or a field of an input object.
   *
   * @param defaultValue the default as a GraphQL literal; null for none
   */
  record Input(String name, String description, TypeRef type, @Nullable String defaultValue) {}

  /**
   * A directive.
   *
   * @param places the valid locations, by their GraphQL names
   */
  record Directive(
      String name,
      String description,
      List<String> places,
      Map<String, Input> arguments,
      boolean isRepeatable) {
    /** Creates a directive that is not repeatable. */
    Directive(String name, String description, List<String> places, Map<String, Input> arguments) {
      this(name, description, places, arguments, false);
    }
  }
}
