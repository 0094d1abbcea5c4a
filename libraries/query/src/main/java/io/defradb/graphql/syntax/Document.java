package io.defradb.graphql.syntax;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The syntax tree of a GraphQL request: its operations and fragments, in the order written. */
public record Document(List<Definition> definitions) {

  /** An operation or a fragment. */
  public sealed interface Definition {
    List<Node.Directive> directives();

    List<Node> children();
  }

  /**
   * An operation.
   *
   * @param name the name; null if the operation is anonymous
   */
  public record Operation(
      Kind kind,
      @Nullable String name,
      List<Variable> variables,
      List<Node.Directive> directives,
      List<Node> children)
      implements Definition {
    public enum Kind {
      QUERY,
      MUTATION,
      SUBSCRIPTION
    }

    public Operation {
      variables = List.copyOf(variables);
      directives = List.copyOf(directives);
      children = List.copyOf(children);
    }
  }

  public record Fragment(
      String name, String onType, List<Node.Directive> directives, List<Node> children)
      implements Definition {
    public Fragment {
      directives = List.copyOf(directives);
      children = List.copyOf(children);
    }
  }

  public record Variable(String name, TypeRef type, @Nullable Literal defaultValue) {}

  public Document {
    definitions = List.copyOf(definitions);
  }

  public List<Operation> operations() {
    return definitionsOf(Operation.class);
  }

  public List<Fragment> fragments() {
    return definitionsOf(Fragment.class);
  }

  private <T extends Definition> List<T> definitionsOf(Class<T> kind) {
    List<T> found = new ArrayList<>();
    for (Definition definition : definitions) {
      if (kind.isInstance(definition)) {
        found.add(kind.cast(definition));
      }
    }
    return List.copyOf(found);
  }
}
