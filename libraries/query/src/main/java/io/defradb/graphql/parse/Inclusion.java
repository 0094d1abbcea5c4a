package io.defradb.graphql.parse;

import io.defradb.document.Value;
import io.defradb.graphql.syntax.Document;
import io.defradb.graphql.syntax.FieldCollector;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.Node;
import java.util.Map;
import java.util.function.Predicate;

/** Evaluates {@code @include} and {@code @skip} on the fields and fragments of a valid request. */
public final class Inclusion implements Predicate<Node> {
  private final Map<String, InputValue> variables;

  private Inclusion(Map<String, InputValue> variables) {
    this.variables = variables;
  }

  /**
   * Returns a collector of the fields that are included with these coerced variables. It throws
   * INVALID_REQUEST for a condition that is null.
   */
  public static FieldCollector collector(
      Document document, Map<String, InputValue> variables, int fieldsMax) {
    return new FieldCollector(document, fieldsMax, new Inclusion(variables));
  }

  @Override
  public boolean test(Node node) {
    for (Node.Directive directive : node.directives()) {
      if ((directive.name().equals("skip") && isTrue(directive))
          || (directive.name().equals("include") && !isTrue(directive))) {
        return false;
      }
    }
    return true;
  }

  private boolean isTrue(Node.Directive directive) {
    Literal condition = directive.argument("if");
    if (condition instanceof Literal.Bool flag) {
      return flag.value();
    }
    if (condition instanceof Literal.Variable variable) {
      InputValue value = variables.getOrDefault(variable.name(), InputValue.ScalarValue.NULL);
      if (!value.isNull()) {
        return value.value().equals(Value.Bool.TRUE);
      }
    }
    throw RequestErrors.of(
        "Argument \"if\" of directive \"@" + directive.name() + "\" must not be null.");
  }
}
