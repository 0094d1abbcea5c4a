package io.defradb.graphql.parse;

import io.defradb.document.Value;
import io.defradb.query.filter.ElementQuantifier;
import io.defradb.query.filter.FilterOperator;
import io.defradb.query.filter.FilterOperator.OperandType;
import io.defradb.query.filter.FilterOperators;
import io.defradb.request.Filter;
import io.defradb.request.Filter.Condition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Parses the part of a GraphQL filter that applies operators to a single value, such as {@code
 * {_gt: 5}}, into a condition tree.
 */
final class ConditionParser {
  private static final Set<String> QUANTIFIERS =
      Arrays.stream(ElementQuantifier.values())
          .map(ElementQuantifier::text)
          .collect(Collectors.toUnmodifiableSet());

  static final Set<String> CONNECTIVES = Set.of("_and", "_or", "_not");

  private ConditionParser() {}

  static boolean isComparison(String operator) {
    return FilterOperators.find(operator) != null;
  }

  static boolean isQuantifier(String operator) {
    return QUANTIFIERS.contains(operator);
  }

  /** Returns whether the operator accepts null like any other operand. */
  static boolean isEquality(String operator) {
    return operator.equals("_eq") || operator.equals("_ne");
  }

  /** Returns whether the operand is a list. */
  static boolean isOfList(String operator) {
    FilterOperator known = FilterOperators.find(operator);
    return known != null && known.operandType() == OperandType.LIST_OF_VALUES;
  }

  /** Parses an object of operators. A null in its place matches unset values. */
  static Condition block(InputValue inputValue) {
    if (!inputValue.isObject()) { // possible below _alias, which is untyped
      return equal(inputValue);
    }
    var parts = new ArrayList<Condition>();
    inputValue.members().forEach((name, operand) -> parts.add(operator(name, operand)));
    return all(parts);
  }

  private static Condition operator(String name, InputValue operand) {
    if (QUANTIFIERS.contains(name)) {
      return new Condition.Elements(name, block(operand));
    }
    return switch (name) {
      case "_and" -> all(each(operand));
      case "_or" -> new Condition.Any(each(operand));
      default -> compare(name, operand);
    };
  }

  private static List<Condition> each(InputValue list) {
    return list.items().stream().map(ConditionParser::block).toList();
  }

  static Condition all(List<Condition> parts) {
    return parts.size() == 1 ? parts.getFirst() : new Condition.All(parts);
  }

  private static Condition compare(String operator, InputValue operand) {
    Value value =
        isOfList(operator)
            ? new Value.Items(operand.items().stream().map(InputValue::value).toList())
            : operand.value();
    return new Condition.Compare(operator, value);
  }

  /** Parses conditions on an alias, which no type has validated. */
  static Condition untyped(InputValue inputValue) {
    if (!inputValue.isObject()) {
      return equal(inputValue);
    }
    var parts = new ArrayList<Condition>();
    inputValue.members().forEach((name, operand) -> parts.add(untyped(name, operand)));
    return all(parts);
  }

  private static Condition equal(InputValue inputValue) {
    return inputValue.isNull() ? Condition.UNSET : new Condition.Compare("_eq", inputValue.value());
  }

  private static Condition untyped(String name, InputValue operand) {
    if (QUANTIFIERS.contains(name)) {
      return new Condition.Elements(name, untyped(operand));
    }
    if (!isComparison(name)) {
      throw RequestErrors.of("unknown operator", "Operator", name);
    }
    return new Condition.Compare(name, operand.value());
  }

  /**
   * Parses conditions on a JSON field. Operators are possible at any depth; every other key extends
   * the path.
   */
  static Filter json(String field, List<String> path, InputValue inputValue) {
    if (!inputValue.isObject()) {
      return new Filter.OnField(field, path, equal(inputValue));
    }
    var parts = new ArrayList<Filter>();
    for (Map.Entry<String, InputValue> member : inputValue.members().entrySet()) {
      Filter condition = json(field, path, member.getKey(), member.getValue());
      if (condition instanceof Filter.And and && isSeveral(member)) {
        parts.addAll(and.parts());
      } else {
        parts.add(condition);
      }
    }
    if (parts.size() == 1) {
      return parts.getFirst();
    }
    var here = new ArrayList<Condition>();
    for (Filter part : parts) {
      if (part instanceof Filter.OnField it && it.path().equals(path)) {
        here.add(it.condition());
      }
    }
    boolean isOfOneValue = !here.isEmpty() && here.size() == parts.size();
    return isOfOneValue ? new Filter.OnField(field, path, all(here)) : new Filter.And(parts);
  }

  /**
   * Returns whether the member leads to several adjacent conditions, which need no {@code _and}.
   */
  static boolean isSeveral(Map.Entry<String, InputValue> member) {
    InputValue inputValue = member.getValue();
    if (CONNECTIVES.contains(member.getKey()) || inputValue.members().isEmpty()) {
      return false;
    }
    return inputValue.members().size() > 1
        || isSeveral(inputValue.members().entrySet().iterator().next());
  }

  private static Filter json(String field, List<String> path, String key, InputValue inputValue) {
    switch (key) {
      case "_and":
        return new Filter.And(
            inputValue.items().stream().map(it -> json(field, path, it)).toList());
      case "_or":
        return new Filter.Or(inputValue.items().stream().map(it -> json(field, path, it)).toList());
      case "_not":
        return new Filter.Not(json(field, path, inputValue));
      default:
        break;
    }
    if (QUANTIFIERS.contains(key)) {
      Condition element = json(field, List.of(), inputValue).fold(new OnElement());
      return new Filter.OnField(field, path, new Condition.Elements(key, element));
    }
    if (key.startsWith("_")) {
      return new Filter.OnField(field, path, untyped(key, inputValue));
    }
    var deeper = new ArrayList<>(path);
    deeper.add(key);
    return json(field, deeper, inputValue);
  }

  /** Converts a filter on a JSON value to a condition on one element of a JSON list. */
  private static final class OnElement implements Filter.Fold<Condition> {
    @Override
    public Condition and(List<Condition> parts) {
      return all(parts);
    }

    @Override
    public Condition or(List<Condition> parts) {
      return new Condition.Any(parts);
    }

    @Override
    public Condition not(Condition part) {
      return new Condition.None(part);
    }

    @Override
    public Condition leaf(Filter.Leaf leaf) {
      var field = (Filter.OnField) leaf;
      return field.path().isEmpty()
          ? field.condition()
          : new Condition.AtPath(field.path(), field.condition());
    }
  }
}
