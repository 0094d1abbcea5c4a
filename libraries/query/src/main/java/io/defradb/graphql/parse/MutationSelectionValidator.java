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

/**
 * Rejects a GraphQL mutation whose filter or document IDs are null or empty, or depend on a
 * variable without a value, to prevent accidental mass updates and deletes. A mutation changes all
 * documents only if it has neither argument.
 */
final class MutationSelectionValidator {
  private static final String ALL = ": to change all of them, leave out filter and docID";

  /** The role of an argument or of a part of one. */
  private enum Role {
    CONDITION,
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
   * Validates the variables in {@code filter} and {@code docID} of one mutation.
   *
   * @throws DefraException INVALID_REQUEST, naming the variable
   */
  void checkVariables(Node.Field mutation) {
    for (Node.Argument argument : mutation.arguments()) {
      if (argument.name().equals("docID") || argument.name().equals("filter")) {
        narrowing(argument.name(), argument.value());
      }
    }
  }

  /**
   * Validates the filter of one mutation, and the arguments of the selections that it refers to.
   *
   * @throws DefraException INVALID_REQUEST
   */
  void checkFilter(Node.Field mutation, Arguments arguments) {
    InputValue filter = arguments.values().get("filter");
    if (filter == null) {
      return;
    }
    if (filter.members().isEmpty()) {
      throw RequestErrors.of("the filter that chooses the documents of a mutation is empty" + ALL);
    }
    CompleteFilters.checkStrictly("filter", filter);
    if (isNamingAlias(filter)) {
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
    return switch (filter) {
      case Literal.Variable(String name) ->
          isNamingAlias(variables.getOrDefault(name, InputValue.ScalarValue.NULL));
      case Literal.ListValue(var items) -> items.stream().anyMatch(this::isNamingAlias);
      case Literal.ObjectValue(var members) ->
          members.stream().anyMatch(it -> it.name().equals("_alias") || isNamingAlias(it.value()));
      default -> false;
    };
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
      case "filter" -> literal(name, value, Role.CONDITION);
      case "docID" -> literal(name, value, Role.LIST_OF_VALUES);
      case "limit", "offset" -> literal(name, value, Role.VALUE);
      case "order", "groupBy" -> {
        // These exclude nothing.
      }
      default -> {
        if (value instanceof Literal.ObjectValue selector) {
          selector.members().forEach(it -> narrowing(it.name(), it.value()));
        } else {
          literal(name, value, Role.SELECTOR);
        }
      }
    }
  }

  private void literal(String member, Literal literal, Role role) {
    switch (literal) {
      case Literal.Variable(String name) -> variable(member, name, role);
      case Literal.ListValue(var items) -> items.forEach(it -> literal(member, it, role));
      case Literal.ObjectValue(var members) ->
          members.forEach(it -> literal(it.name(), it.value(), role(it.name(), role)));
      default -> {}
    }
  }

  private static Role role(String member, Role parent) {
    if (parent == Role.VALUE || parent == Role.LIST_OF_VALUES) {
      return parent;
    }

    if (!ConditionParser.isComparison(member)) {
      return Role.CONDITION;
    }
    return ConditionParser.isOfList(member) ? Role.LIST_OF_VALUES : Role.VALUE;
  }

  private void variable(String member, String name, Role role) {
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
    InputValue condition =
        role == Role.SELECTOR
            ? value.members().get("filter")
            : role == Role.CONDITION ? value : null;
    if (condition != null && (condition.isNull() || !isComplete(member, condition))) {
      throw RequestErrors.of(
          "the variable that chooses the documents of a mutation has an empty condition" + ALL,
          "Variable",
          name);
    }
  }

  private static boolean isComplete(String member, InputValue condition) {
    try {
      CompleteFilters.checkStrictly(member, condition);
      return true;
    } catch (DefraException incomplete) {
      return false;
    }
  }
}
