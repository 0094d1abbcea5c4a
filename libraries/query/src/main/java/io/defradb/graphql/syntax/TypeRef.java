package io.defradb.graphql.syntax;

/**
 * A reference to a GraphQL type, with its list and non-null wrappers, such as {@code Int}, {@code
 * [String!]} or {@code ID!}.
 */
public sealed interface TypeRef {

  record Named(String name) implements TypeRef {
    @Override
    public String toString() {
      return name;
    }
  }

  record ListOf(TypeRef element) implements TypeRef {
    @Override
    public String toString() {
      return "[" + element + "]";
    }
  }

  /** A required type; {@code inner} is never a {@code NonNull}. */
  record NonNull(TypeRef inner) implements TypeRef {
    @Override
    public String toString() {
      return inner + "!";
    }
  }

  static TypeRef named(String name) {
    return new Named(name);
  }

  static TypeRef listOf(TypeRef element) {
    return new ListOf(element);
  }

  default TypeRef required() {
    return this instanceof NonNull ? this : new NonNull(this);
  }

  /** Returns the name of the type without lists and exclamation marks. */
  default String baseName() {
    return switch (this) {
      case Named(String name) -> name;
      case ListOf(TypeRef element) -> element.baseName();
      case NonNull(TypeRef inner) -> inner.baseName();
    };
  }
}
