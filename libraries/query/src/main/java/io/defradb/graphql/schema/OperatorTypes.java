package io.defradb.graphql.schema;

import static io.defradb.graphql.schema.TypeBuilders.input;
import static io.defradb.graphql.schema.TypeBuilders.list;
import static io.defradb.graphql.schema.TypeBuilders.listOfRequired;
import static io.defradb.graphql.schema.TypeBuilders.named;

import io.defradb.document.FieldKind;
import io.defradb.graphql.syntax.TypeRef;
import io.defradb.query.filter.ElementQuantifier;
import io.defradb.query.filter.FilterOperator;
import io.defradb.query.filter.FilterOperators;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Generates the GraphQL input types that list the filter operators, such as {@code _eq} and {@code
 * _gt}, available for each field type.
 */
final class OperatorTypes {
  static final String NOT_NULL = "NotNull";

  private static final List<FieldKind> ELEMENT_KINDS =
      List.of(
          FieldKind.BOOLEAN, FieldKind.INT, FieldKind.FLOAT64, FieldKind.FLOAT32, FieldKind.STRING);

  private OperatorTypes() {}

  /** Returns the types that do not depend on collections. */
  static List<TypeDef> base() {
    var types = new ArrayList<TypeDef>();
    types.add(block(FieldKind.ID, "", true));
    types.add(block(FieldKind.DATE_TIME, "", false));
    types.add(block(FieldKind.BLOB, "", false));
    types.add(block(FieldKind.BLOB, NOT_NULL, true));
    for (FieldKind kind : ELEMENT_KINDS) {
      types.add(block(kind, "", false));
      types.add(block(kind, NOT_NULL, true));
      types.add(quantifiers(kind, ""));
      types.add(quantifiers(kind, NOT_NULL));
    }
    return types;
  }

  /** Returns the types that exist once there is a decimal field. */
  static List<TypeDef> decimals() {
    return List.of(
        new TypeDef.ScalarType(
            FieldKind.DECIMAL.sdl(),
            "An exact number. It is given as a number or a string, and returned as a string."),
        block(FieldKind.DECIMAL, "", false));
  }

  /** Returns the filter types for array elements, which exist once there is a collection. */
  static List<TypeDef> elementFilters() {
    var types = new ArrayList<TypeDef>();
    for (FieldKind kind : ELEMENT_KINDS) {
      types.add(elementFilter(kind, ""));
      types.add(elementFilter(kind, NOT_NULL));
    }
    return types;
  }

  private static TypeDef block(FieldKind kind, String prefix, boolean isListNotNull) {
    return new TypeDef.InputType(
        prefix + kind.sdl() + "OperatorBlock",
        "Conditions on a value of type " + kind.sdl() + ".",
        operators(kind, isListNotNull, true));
  }

  private static TypeDef quantifiers(FieldKind kind, String prefix) {
    TypeRef block = named(prefix + kind.sdl() + "OperatorBlock");
    var fields = new TreeMap<String, TypeDef.Input>();
    for (ElementQuantifier quantifier : ElementQuantifier.values()) {
      fields.put(quantifier.text(), input(quantifier.text(), quantifier.description(), block));
    }
    return new TypeDef.InputType(
        prefix + kind.sdl() + "ListOperatorBlock",
        "Conditions on the elements of a list of type " + kind.sdl() + ".",
        fields);
  }

  private static TypeDef elementFilter(FieldKind kind, String prefix) {
    String name = prefix + kind.sdl() + "FilterArg";
    var fields = operators(kind, !prefix.isEmpty(), false);
    fields.put("_and", input("_and", "", listOfRequired(name)));
    fields.put("_or", input("_or", "", listOfRequired(name)));
    return new TypeDef.InputType(name, "", fields);
  }

  private static Map<String, TypeDef.Input> operators(
      FieldKind kind, boolean isListNotNull, boolean isDescribed) {
    var fields = new TreeMap<String, TypeDef.Input>();
    for (FilterOperator operator : FilterOperators.all()) {
      if (operator.isFor(kind)) {
        TypeRef type =
            switch (operator.operandType()) {
              case VALUE -> named(kind.sdl());
              case LIST_OF_VALUES -> isListNotNull ? listOfRequired(kind.sdl()) : list(kind.sdl());
              case TEXT -> named("String");
            };
        String description = isDescribed ? operator.description() : "";
        fields.put(operator.name(), input(operator.name(), description, type));
      }
    }
    return fields;
  }
}
