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
      if (node instanceof Node.Inline inline) {
        visit(inline.children());
      } else if (node instanceof Node.Field field) {
        Set<String> names = field.name().equals("_similarity") ? vectors : others;
        field.arguments().forEach(it -> collect(it.value(), names));
        if (field.children() != null) {
          visit(field.children());
        }
      }
    }
  }

  private static void collect(Literal literal, Set<String> names) {
    if (literal instanceof Literal.Variable variable) {
      names.add(variable.name());
    } else if (literal instanceof Literal.ListValue list) {
      list.values().forEach(it -> collect(it, names));
    } else if (literal instanceof Literal.ObjectValue object) {
      object.members().forEach(it -> collect(it.value(), names));
    }
  }
}
