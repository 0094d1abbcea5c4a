package io.defradb.graphql.schema;

import static io.defradb.graphql.schema.TypeBuilders.enumOf;
import static io.defradb.graphql.schema.TypeBuilders.field;
import static io.defradb.graphql.schema.TypeBuilders.listOfRequired;
import static io.defradb.graphql.schema.TypeBuilders.named;
import static io.defradb.graphql.schema.TypeBuilders.object;

import io.defradb.graphql.syntax.TypeRef;
import java.util.List;
import java.util.Map;

/**
 * Defines the GraphQL introspection types, such as {@code __Schema} and {@code __Type}. They follow
 * the specification of September 2025, with the fields of 2016 that the Go node still has. Clients
 * read them to find out what they can query.
 */
final class MetaTypes {
  static final TypeDef.Field SCHEMA = field("__schema", "", named("__Schema").required());
  static final TypeDef.Field TYPE =
      field(
          "__type",
          "",
          named("__Type"),
          TypeBuilders.input("name", "", named("String").required()));
  static final TypeDef.Field TYPE_NAME = field("__typename", "", named("String").required());

  private static final String USE_LOCATIONS = "Use `locations`.";
  private static final TypeDef.Input WITH_DEPRECATED =
      new TypeDef.Input("includeDeprecated", "", named("Boolean"), "false");
  private static final List<String> PLACES =
      List.of(
          "QUERY",
          "MUTATION",
          "SUBSCRIPTION",
          "FIELD",
          "FRAGMENT_DEFINITION",
          "FRAGMENT_SPREAD",
          "INLINE_FRAGMENT",
          "SCHEMA",
          "SCALAR",
          "OBJECT",
          "FIELD_DEFINITION",
          "ARGUMENT_DEFINITION",
          "INTERFACE",
          "UNION",
          "ENUM",
          "ENUM_VALUE",
          "INPUT_OBJECT",
          "INPUT_FIELD_DEFINITION",
          "VARIABLE_DEFINITION");

  private MetaTypes() {}

  static List<TypeDef> types() {
    return List.of(
        schema(),
        type(),
        fieldType(),
        inputValue(),
        enumValue(),
        directive(),
        typeKind(),
        places());
  }

  private static TypeDef schema() {
    return object(
        "__Schema",
        "What can be asked of this node.",
        field("description", "", named("String")),
        field("directives", "The directives.", requiredList("__Directive"), WITH_DEPRECATED),
        field("mutationType", "Where mutations start.", named("__Type")),
        field("queryType", "Where queries start.", named("__Type").required()),
        field("subscriptionType", "Where subscriptions start.", named("__Type")),
        field("types", "All types.", requiredList("__Type")));
  }

  private static TypeDef type() {
    return object(
        "__Type",
        "A type: its kind says which of its fields are set.",
        field("description", "", named("String")),
        field("enumValues", "", listOfRequired("__EnumValue"), WITH_DEPRECATED),
        field("fields", "", listOfRequired("__Field"), WITH_DEPRECATED),
        field("inputFields", "", listOfRequired("__InputValue"), WITH_DEPRECATED),
        field("interfaces", "", listOfRequired("__Type")),
        field("isOneOf", "", named("Boolean")),
        field("kind", "", named("__TypeKind").required()),
        field("name", "", named("String")),
        field("ofType", "", named("__Type")),
        field("possibleTypes", "", listOfRequired("__Type")),
        field("specifiedByURL", "", named("String")));
  }

  private static TypeDef fieldType() {
    return object(
        "__Field",
        "A field of an object.",
        field("args", "", requiredList("__InputValue"), WITH_DEPRECATED),
        field("deprecationReason", "", named("String")),
        field("description", "", named("String")),
        field("isDeprecated", "", named("Boolean").required()),
        field("name", "", named("String").required()),
        field("type", "", named("__Type").required()));
  }

  private static TypeDef inputValue() {
    return object(
        "__InputValue",
        "An argument, or a field of an input object.",
        field("defaultValue", "Its default, as GraphQL writes it.", named("String")),
        field("deprecationReason", "", named("String")),
        field("description", "", named("String")),
        field("isDeprecated", "", named("Boolean").required()),
        field("name", "", named("String").required()),
        field("type", "", named("__Type").required()));
  }

  private static TypeDef enumValue() {
    return object(
        "__EnumValue",
        "A value of an enum.",
        field("deprecationReason", "", named("String")),
        field("description", "", named("String")),
        field("isDeprecated", "", named("Boolean").required()),
        field("name", "", named("String").required()));
  }

  private static TypeDef directive() {
    return object(
        "__Directive",
        "A directive.",
        field("args", "", requiredList("__InputValue"), WITH_DEPRECATED),
        field("deprecationReason", "", named("String")),
        field("description", "", named("String")),
        field("isDeprecated", "", named("Boolean").required()),
        field("isRepeatable", "", named("Boolean").required()),
        field("locations", "", requiredList("__DirectiveLocation")),
        field("name", "", named("String").required()),
        outdated("onField"),
        outdated("onFragment"),
        outdated("onOperation"));
  }

  private static TypeDef.Field outdated(String name) {
    return new TypeDef.Field(name, "", Map.of(), named("Boolean").required(), false, USE_LOCATIONS);
  }

  private static TypeDef typeKind() {
    return enumOf(
        "__TypeKind",
        "The kinds of types.",
        "SCALAR",
        "A single value.",
        "OBJECT",
        "An object with `fields`.",
        "INTERFACE",
        "An interface with `fields`.",
        "UNION",
        "One of `possibleTypes`.",
        "ENUM",
        "One of `enumValues`.",
        "INPUT_OBJECT",
        "An input object with `inputFields`.",
        "LIST",
        "A list of `ofType`.",
        "NON_NULL",
        "An `ofType` that is never null.");
  }

  private static TypeDef places() {
    String[] pairs = new String[PLACES.size() * 2];
    for (int i = 0; i < PLACES.size(); i++) {
      pairs[2 * i] = PLACES.get(i);
      pairs[2 * i + 1] = "At this place: " + PLACES.get(i) + ".";
    }
    return enumOf("__DirectiveLocation", "Where a directive may stand.", pairs);
  }

  private static TypeRef requiredList(String name) {
    return listOfRequired(name).required();
  }
}
