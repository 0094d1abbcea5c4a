package io.defradb.graphql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entry of a selection set in the GraphQL syntax tree: a field, a fragment spread or an inline
 * fragment.
 */
public sealed interface Node {
  List<Directive> directives();

  /**
   * A field.
   *
   * @param children the selection set; null if absent
   */
  record Field(
      @Nullable String alias,
      String name,
      List<Argument> arguments,
      List<Directive> directives,
      @Nullable List<Node> children)
      implements Node {
    public Field {
      arguments = List.copyOf(arguments);
      directives = List.copyOf(directives);
      children = children == null ? null : List.copyOf(children);
    }

    /** Returns the key in the response. */
    public String responseName() {
      return alias == null ? name : alias;
    }

    public @Nullable Literal argument(String argumentName) {
      return Argument.value(arguments, argumentName);
    }
  }

  /** A fragment spread: {@code ...Name}. */
  record Spread(String fragment, List<Directive> directives) implements Node {
    public Spread {
      directives = List.copyOf(directives);
    }
  }

  /**
   * An inline fragment: {@code ... on Type {}}.
   *
   * @param onType the type condition; null if absent
   */
  record Inline(@Nullable String onType, List<Directive> directives, List<Node> children)
      implements Node {
    public Inline {
      directives = List.copyOf(directives);
      children = List.copyOf(children);
    }
  }

  record Argument(String name, Literal value) {
    private static @Nullable Literal value(List<Argument> arguments, String name) {
      for (Argument argument : arguments) {
        if (argument.name().equals(name)) {
          return argument.value();
        }
      }
      return null;
    }
  }

  record Directive(String name, List<Argument> arguments) {
    public Directive {
      arguments = List.copyOf(arguments);
    }

    public @Nullable Literal argument(String argumentName) {
      return Argument.value(arguments, argumentName);
    }
  }
}
