package io.defradb.query.filter;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.request.Filter.Condition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compiles a query filter's condition on one field, such as {@code {_gt: 5}}, into a predicate on
 * that field's values.
 */
public final class FieldTests {
  private FieldTests() {}

  /**
   * Compiles a condition.
   *
   * @param kind kind of the tested field or element
   */
  public static ValueTest of(FieldKind kind, Condition condition, ComparisonRules rules) {
    return switch (condition) {
      case Condition.Compare compare -> comparison(kind, compare, rules);
      case Condition.Elements(String quantifier, Condition element) ->
          FilterOperators.quantifier(quantifier)
              .over(of(kind.element() == null ? kind : kind.element(), element, rules));
      case Condition.AtPath(List<String> path, Condition inside) -> {
        ValueTest test = of(kind, inside, rules);
        yield value -> {
          Value below = at(value, path);
          return below != null && test.matches(below);
        };
      }
      case Condition.All(var parts) -> conjunction(each(kind, parts, rules));
      case Condition.Any(var parts) -> {
        List<ValueTest> tests = each(kind, parts, rules);
        yield value -> isAnyMatching(tests, value);
      }
      case Condition.None(Condition part) -> {
        ValueTest negated = of(kind, part, rules);
        yield value -> !negated.matches(value);
      }
    };
  }

  /**
   * Compiles a comparison. An operand of a wrong type is an error only when a value is tested, so a
   * request over no documents succeeds.
   */
  private static ValueTest comparison(
      FieldKind kind, Condition.Compare compare, ComparisonRules rules) {
    FilterOperator operator = FilterOperators.byName(compare.operator());
    if (kind == FieldKind.DECIMAL) {
      return DecimalTests.of(operator, compare.operand(), rules);
    }
    Value operand = stored(kind, compare);
    if (operator.isComparable(kind, operand)) {
      return operator.prepare(kind, operand);
    }
    String actual = rules.typeName(operand);
    return value -> {
      throw new DefraException(
          ErrorCode.INVALID_REQUEST, "unexpected type", "Property", "condition", "Actual", actual);
    };
  }

  /**
   * Returns the operand as a document would store it. An integer that JSON cannot hold is rejected,
   * because it would match its neighbours.
   */
  private static Value stored(FieldKind kind, Condition.Compare compare) {
    return kind == FieldKind.JSON
        ? ValueConverter.EXACT.value(kind, ValueConverter.input(compare.operand()))
        : compare.operand();
  }

  /**
   * Returns the value at {@code path} inside a JSON value: {@code Value.NULL} where a key is
   * missing or unset, Java null below a value that is not an object, where no condition matches.
   */
  public static @Nullable Value at(Value value, List<String> path) {
    Value current = value;
    for (String key : path) {
      if (current.isNull()) {
        return Value.NULL;
      }
      if (!(current instanceof Value.Fields fields)) {
        return null;
      }
      Value member = fields.values().get(key);
      current = member == null ? Value.NULL : member;
    }
    return current;
  }

  private static List<ValueTest> each(
      FieldKind kind, List<Condition> parts, ComparisonRules rules) {
    var tests = new ArrayList<ValueTest>(parts.size());
    for (Condition part : parts) {
      tests.add(of(kind, part, rules));
    }
    return tests;
  }

  private static ValueTest conjunction(List<ValueTest> tests) {
    if (tests.isEmpty()) {
      return ValueTest.EVERYTHING;
    }
    if (tests.size() == 1) {
      return tests.getFirst();
    }
    return value -> {
      for (ValueTest test : tests) {
        if (!test.matches(value)) {
          return false;
        }
      }
      return true;
    };
  }

  private static boolean isAnyMatching(List<ValueTest> tests, Value value) {
    for (ValueTest test : tests) {
      if (test.matches(value)) {
        return true;
      }
    }
    return false;
  }
}
