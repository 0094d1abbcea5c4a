package io.defradb.graphql.introspection;

import io.defradb.graphql.schema.TypeDef;
import io.defradb.graphql.schema.TypeSystem;
import io.defradb.graphql.syntax.Document;
import io.defradb.graphql.syntax.TypeRef;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the fields of GraphQL introspection objects, such as {@code __Schema}, {@code __Type}
 * and {@code __Field}. An object is the {@link TypeSystem}, a {@link TypeDef} or one of its parts,
 * or a {@link TypeRef} for a list or a required type. A value is one of these, a list of them, a
 * string, a boolean or null.
 */
final class MetaFields {
  /** An enum value and its description. */
  record EnumValue(String name, String description) {}

  private final TypeSystem types;

  MetaFields(TypeSystem types) {
    this.types = types;
  }

  /** Returns the name of the introspection type of {@code object}. */
  static String typeName(Object object) {
    return switch (object) {
      case TypeSystem _ -> "__Schema";
      case TypeDef _, TypeRef _ -> "__Type";
      case TypeDef.Field _ -> "__Field";
      case TypeDef.Input _ -> "__InputValue";
      case EnumValue _ -> "__EnumValue";
      default -> "__Directive";
    };
  }

  /**
   * Returns the value of a field.
   *
   * @param isDeprecatedShown the argument {@code includeDeprecated}
   */
  @Nullable Object value(Object object, String field, boolean isDeprecatedShown) {
    return switch (object) {
      case TypeSystem _ -> ofSchema(field);
      case TypeDef type -> ofType(type, field, isDeprecatedShown);
      case TypeRef wrapper -> ofWrapper(wrapper, field);
      case TypeDef.Field own -> ofField(own, field);
      case TypeDef.Input input -> ofInput(input, field);
      case EnumValue choice -> ofEnumValue(choice, field);
      default -> ofDirective((TypeDef.Directive) object, field);
    };
  }

  private @Nullable Object ofSchema(String field) {
    return switch (field) {
      case "description" -> "The collections and views of a DefraDB node.";
      case "types" -> List.copyOf(types.types());
      case "directives" -> List.copyOf(types.directives());
      case "queryType" -> types.root(Document.Operation.Kind.QUERY);
      case "mutationType" -> types.root(Document.Operation.Kind.MUTATION);
      case "subscriptionType" -> types.root(Document.Operation.Kind.SUBSCRIPTION);
      default -> null;
    };
  }

  private static @Nullable Object ofType(TypeDef type, String field, boolean isDeprecatedShown) {
    return switch (field) {
      case "kind" ->
          switch (type) {
            case TypeDef.ObjectType _ -> "OBJECT";
            case TypeDef.InputType _ -> "INPUT_OBJECT";
            case TypeDef.EnumType _ -> "ENUM";
            case TypeDef.ScalarType _ -> "SCALAR";
          };
      case "name" -> type.name();
      case "description" -> type.description();
      case "fields" ->
          type instanceof TypeDef.ObjectType object
              ? shown(object.fields().values(), isDeprecatedShown)
              : null;
      case "interfaces" -> type instanceof TypeDef.ObjectType ? List.of() : null;
      case "inputFields" ->
          type instanceof TypeDef.InputType input ? List.copyOf(input.fields().values()) : null;
      case "enumValues" -> type instanceof TypeDef.EnumType choice ? values(choice.values()) : null;
      case "isOneOf" -> type instanceof TypeDef.InputType ? false : null;
      default -> null;
    };
  }

  private static List<TypeDef.Field> shown(
      Collection<TypeDef.Field> fields, boolean isDeprecatedShown) {
    return fields.stream()
        .filter(it -> !it.isHidden() && (isDeprecatedShown || it.deprecation() == null))
        .toList();
  }

  private static List<EnumValue> values(Map<String, String> values) {
    return values.entrySet().stream().map(it -> new EnumValue(it.getKey(), it.getValue())).toList();
  }

  private @Nullable Object ofWrapper(TypeRef wrapper, String field) {
    return switch (field) {
      case "kind" -> wrapper instanceof TypeRef.ListOf ? "LIST" : "NON_NULL";
      case "ofType" ->
          wrapper instanceof TypeRef.ListOf list
              ? type(list.element())
              : type(((TypeRef.NonNull) wrapper).inner());
      default -> null;
    };
  }

  private @Nullable Object type(TypeRef type) {
    return type instanceof TypeRef.Named named ? types.type(named.name()) : type;
  }

  private @Nullable Object ofField(TypeDef.Field own, String field) {
    return switch (field) {
      case "name" -> own.name();
      case "description" -> own.description();
      case "args" -> List.copyOf(own.arguments().values());
      case "type" -> type(own.type());
      case "isDeprecated" -> own.deprecation() != null;
      case "deprecationReason" -> own.deprecation();
      default -> null;
    };
  }

  private @Nullable Object ofInput(TypeDef.Input input, String field) {
    return switch (field) {
      case "name" -> input.name();
      case "description" -> input.description();
      case "type" -> type(input.type());
      case "defaultValue" -> input.defaultValue();
      case "isDeprecated" -> false;
      default -> null;
    };
  }

  private static @Nullable Object ofEnumValue(EnumValue value, String field) {
    return switch (field) {
      case "name" -> value.name();
      case "description" -> value.description();
      case "isDeprecated" -> false;
      default -> null;
    };
  }

  private static @Nullable Object ofDirective(TypeDef.Directive directive, String field) {
    return switch (field) {
      case "name" -> directive.name();
      case "description" -> directive.description();
      case "locations" -> directive.places();
      case "args" -> List.copyOf(directive.arguments().values());
      case "isDeprecated" -> false;
      case "isRepeatable" -> directive.isRepeatable();
      case "onField" -> directive.places().contains("FIELD");
      case "onFragment" -> directive.places().contains("FRAGMENT_SPREAD");
      case "onOperation" -> directive.places().contains("QUERY");
      default -> null;
    };
  }
}
