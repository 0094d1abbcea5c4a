package io.defradb.graphql.parse;

import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.graphql.syntax.FieldCollector;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.Node;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a GraphQL mutation whose filter or document IDs depend on a variable without a value, to
 * prevent accidental mass updates and deletes. Such a variable drops its condition, so the mutation
 * would change documents that its author meant to exclude, up to the whole collection. Conditions
 * written in the request itself are not restricted.
 */
final class MutationSelectionValidator {
  private static final String ALL = ": to change all of them, leave out filter and docID";

  /** The role of an argument or of a part of one. */
  private enum Role {
    CONDITION,
    /**
     * The operand of {@code _and}, {@code _or} or {@code _not}, which must not be an empty list.
     */
    CONDITIONS,
    VALUE,
    LIST_OF_VALUES,
    /** The options of an aggregate over a list, such as a filter and a limit. */
    SELECTOR
  }

  private final Map<String, InputValue> variables;
  private final FieldCollector fieldCollector;

  /**
   * The merged children of fields. They are cached, because a filter can name a field many times
   * and merging has a budget.
   */
  private final Map<Node.Field, Collection<Node.Field>> merged = new IdentityHashMap<>();

  /**
   * Creates a validator for one operation.
   *
   * @param variables the coerced variables that have a value
   */
  MutationSelectionValidator(Map<String, InputValue> variables, FieldCollector fieldCollector) {
    this.variables = variables;
    this.fieldCollector = fieldCollector;
  }

  /**
   * Validates {@code filter} and {@code docID} of one mutation, and the arguments of the selections
   * that the filter refers to.
   *
   * @param filter the coerced filter; null if absent
   * @throws DefraException INVALID_REQUEST, naming the variable
   */
  void check(Node.Field mutation, @Nullable InputValue filter) {
    for (Node.Argument argument : mutation.arguments()) {
      if (argument.name().equals("docID") || argument.name().equals("filter")) {
        narrowing(argument.name(), argument.value());
      }
    }
    if (filter != null && isNamingAlias(filter)) {
      named(filter, children(mutation), false);
    }
  }

  private Collection<Node.Field> children(Node.Field field) {
    List<Node> written = field.children();
    return written == null
        ? List.of()
        : merged.computeIfAbsent(field, it -> fieldCollector.merge(written).values());
  }

  private static boolean isNamingAlias(InputValue filter) {
    if (filter.isObject()) {
      return filter.members().entrySet().stream()
          .anyMatch(it -> it.getKey().equals("_alias") || isNamingAlias(it.getValue()));
    }
    return filter.value() instanceof Value.Items
        && filter.items().stream().anyMatch(MutationSelectionValidator::isNamingAlias);
  }

  /**
   * Validates the selections that a filter refers to by an alias.
   *
   * @param isBelowAlias whether every name in {@code filter} can be that of a selection
   */
  private void named(InputValue filter, Collection<Node.Field> beside, boolean isBelowAlias) {
    if (!filter.isObject()) {
      filter.items().stream()
          .filter(InputValue::isObject)
          .forEach(it -> named(it, beside, isBelowAlias));
      return;
    }
    filter
        .members()
        .forEach((name, condition) -> {
          if (name.equals("_alias") || ConditionParser.CONNECTIVES.contains(name)) {
            named(condition, beside, isBelowAlias || name.equals("_alias"));
          } else if (isBelowAlias || isNamingAlias(condition)) {
            beside.stream()
                .filter(it -> it.responseName().equals(name) || it.name().equals(name))
                .forEach(it -> named(condition, it, beside, isBelowAlias));
          }
        });
  }

  private void named(
      InputValue condition, Node.Field field, Collection<Node.Field> beside, boolean isBelowAlias) {
    arguments(field);
    if (AggregateParser.FUNCTIONS.contains(field.name())) { // it may use their rows
      beside.stream().filter(it -> field.argument(it.name()) != null).forEach(this::whole);
    }
    Literal own = field.argument("filter");
    if (own != null && isNamingAlias(own)) {
      children(field).forEach(this::whole);
    }
    named(condition, children(field), isBelowAlias);
  }

  private boolean isNamingAlias(Literal filter) {
    if (filter instanceof Literal.Variable variable) {
      return isNamingAlias(variables.getOrDefault(variable.name(), InputValue.ScalarValue.NULL));
    }
    if (filter instanceof Literal.ListValue list) {
      return list.values().stream().anyMatch(this::isNamingAlias);
    }
    return filter instanceof Literal.ObjectValue object
        && object.members().stream()
            .anyMatch(it -> it.name().equals("_alias") || isNamingAlias(it.value()));
  }

  private void whole(Node.Field field) {
    arguments(field);
    children(field).forEach(this::whole);
  }

  private void arguments(Node.Field field) {
    // The arguments of an aggregate are named after lists, and a list can be called "order".
    boolean isAggregate = AggregateParser.FUNCTIONS.contains(field.name());
    field.arguments().forEach(it -> narrowing(isAggregate ? "" : it.name(), it.value()));
  }

  /** Validates an argument, or a member of one, that can exclude documents or elements. */
  private void narrowing(String name, Literal value) {
    switch (name) {
      case "filter" -> literal(value, Role.CONDITION);
      case "docID" -> literal(value, Role.LIST_OF_VALUES);
      case "limit", "offset" -> literal(value, Role.VALUE);
      case "order", "groupBy" -> {
        // These exclude nothing.
      }
      default -> {
        if (value instanceof Literal.ObjectValue selector) {
          selector.members().forEach(it -> narrowing(it.name(), it.value()));
        } else {
          literal(value, Role.SELECTOR);
        }
      }
    }
  }

  /**
   * Validates a filter that is given outside of a request. Only an empty object may select all
   * documents, because there is no other way to express that.
   *
   * @throws DefraException INVALID_REQUEST
   */
  static void check(InputValue filter) {
    if (!filter.members().isEmpty() && !isComplete(filter)) {
      throw RequestErrors.of("a condition of the filter is empty: for all documents write {}");
    }
  }

  private void literal(Literal literal, Role role) {
    if (literal instanceof Literal.Variable variable) {
      variable(variable.name(), role);
    } else if (literal instanceof Literal.ListValue list) {
      list.values().forEach(it -> literal(it, role));
    } else if (literal instanceof Literal.ObjectValue object) {
      object.members().forEach(it -> literal(it.value(), role(it.name(), role)));
    }
  }

  private static Role role(String member, Role parent) {
    if (parent == Role.VALUE || parent == Role.LIST_OF_VALUES) {
      return parent;
    }
    if (ConditionParser.CONNECTIVES.contains(member)) {
      return Role.CONDITIONS;
    }
    if (!ConditionParser.isComparison(member)) {
      return Role.CONDITION;
    }
    return ConditionParser.isOfList(member) ? Role.LIST_OF_VALUES : Role.VALUE;
  }

  private void variable(String name, Role role) {
    InputValue value = variables.getOrDefault(name, InputValue.ScalarValue.NULL);
    boolean hasNull =
        role == Role.LIST_OF_VALUES && value.items().stream().anyMatch(InputValue::isNull);
    if (value.isNull() || hasNull) {
      throw RequestErrors.of(
          "the variable that chooses the documents of a mutation has no value"
              + ALL
              + "; to find unset fields, write null in the request",
          "Variable",
          name);
    }
    boolean isComplete =
        switch (role) {
          case CONDITION -> isComplete(value);
          case CONDITIONS -> !value.items().isEmpty() && areComplete(value.items());
          case VALUE, LIST_OF_VALUES -> true;
          case SELECTOR -> {
            InputValue filter = value.members().get("filter");
            yield filter == null || areComplete(List.of(filter));
          }
        };
    if (!isComplete) {
      throw RequestErrors.of(
          "the variable that chooses the documents of a mutation has an empty condition" + ALL,
          "Variable",
          name);
    }
  }

  private static boolean areComplete(List<InputValue> conditions) {
    return conditions.stream().allMatch(it -> !it.isNull() && isComplete(it));
  }

  /** Returns whether the condition and all conditions inside it can exclude a document. */
  private static boolean isComplete(InputValue condition) {
    if (!condition.isObject()) {
      return true; // a value to compare with
    }
    boolean isAsking = false;
    for (Map.Entry<String, InputValue> member : condition.members().entrySet()) {
      String name = member.getKey();
      InputValue value = member.getValue();
      boolean isWhole;
      if (ConditionParser.CONNECTIVES.contains(name)) {
        isWhole = areComplete(value.items());
        isAsking |= !value.items().isEmpty(); // null means no condition
      } else if (ConditionParser.isComparison(name)) {
        isWhole = !value.isNull() || ConditionParser.isEquality(name);
        isAsking = true;
      } else {
        isWhole = isComplete(value) && !(name.equals("_alias") && value.isNull());
        isAsking = true;
      }
      if (!isWhole) {
        return false;
      }
    }
    return isAsking;
  }
}
