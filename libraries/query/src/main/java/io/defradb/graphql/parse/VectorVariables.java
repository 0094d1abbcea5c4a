package io.defradb.graphql.parse;

import io.defradb.graphql.syntax.Document;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.Node;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the variables that are used only as vectors of {@code _similarity}. Their numbers may be
 * rounded, because they are neither stored nor tested for equality.
 */
final class VectorVariables {
  private final Set<String> vectors = new HashSet<>();
  private final Set<String> others = new HashSet<>();

  private VectorVariables() {}

  static Set<String> of(Document document, Document.Operation operation) {
    var found = new VectorVariables();
    found.visit(operation.children());
    document.fragments().forEach(it -> found.visit(it.children()));
    found.vectors.removeAll(found.others);
    return found.vectors;
  }

  private void visit(List<Node> nodes) {
    for (Node node : nodes) {
      switch (node) {
        case Node.Inline inline -> visit(inline.children());
        case Node.Field field -> {
          Set<String> names = field.name().equals("_similarity") ? vectors : others;
          field.arguments().forEach(it -> collect(it.value(), names));
          if (field.children() != null) {
            visit(field.children());
          }
        }
        case Node.Spread _ -> {}
      }
    }
  }

  private static void collect(Literal literal, Set<String> names) {
    switch (literal) {
      case Literal.Variable(String name) -> names.add(name);
      case Literal.ListValue(var items) -> items.forEach(it -> collect(it, names));
      case Literal.ObjectValue(var members) -> members.forEach(it -> collect(it.value(), names));
      default -> {}
    }
  }
}
