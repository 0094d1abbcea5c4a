package io.defradb.objects.collection;

import io.defradb.document.FieldKind;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.Filter;
import io.defradb.objects.mapping.MappedField;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Compares one field with operands, in Java or as a GraphQL filter. */
final class FieldComparison {
  private final MappedField field;
  private final Filter.Operator operator;
  private final List<Object> operands = new ArrayList<>();
  private boolean hasNull;

  /** Throws INVALID_ARGUMENT if an operand has another class than the property. */
  FieldComparison(MappedField field, Filter.Operator operator, List<@Nullable Object> given) {
    this.field = field;
    this.operator = operator;
    requireApplicable();
    Class<?> expected =
        operator == Filter.Operator.CONTAINS ? field.elementClass() : field.valueClass();
    for (Object wrapped : given) {
      Object operand = JavaComparison.unwrap(wrapped);
      if (operand == null && operator == Filter.Operator.IN) {
        hasNull = true;
      } else if (operand != null
          && (expected.isInstance(operand)
              || operand instanceof Number && Number.class.isAssignableFrom(expected))) {
        operands.add(operand);
      } else {
        throw new DefraException(
            ErrorCode.INVALID_ARGUMENT,
            "an operand has another type than its property",
            "Field",
            field.name(),
            "Expected",
            expected.getName());
      }
    }
  }

  private void requireApplicable() {
    switch (operator) {
      case IN -> {}
      case GT, GE, LT, LE -> JavaComparison.requireOrder(field);
      case CONTAINS -> requireValuesOf(Collection.class);
      case STARTS_WITH, CONTAINS_TEXT -> requireValuesOf(String.class);
    }
  }

  private void requireValuesOf(Class<?> expected) {
    if (!expected.isAssignableFrom(field.valueClass())) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "a filter does not apply to the type of its property",
          "Field",
          field.name(),
          "Expected",
          expected.getName());
    }
  }

  boolean test(@Nullable Object value) {
    return value == null ? hasNull : operands.stream().anyMatch(operand -> test(value, operand));
  }

  private boolean test(Object value, Object operand) {
    return switch (operator) {
      case IN -> JavaComparison.areEqual(value, operand);
      case GT -> JavaComparison.compare(value, operand) > 0;
      case GE -> JavaComparison.compare(value, operand) >= 0;
      case LT -> JavaComparison.compare(value, operand) < 0;
      case LE -> JavaComparison.compare(value, operand) <= 0;
      case CONTAINS ->
          ((Collection<?>) value)
              .stream().anyMatch(element -> JavaComparison.areEqual(element, operand));
      case STARTS_WITH -> ((String) value).startsWith((String) operand);
      case CONTAINS_TEXT -> ((String) value).contains((String) operand);
    };
  }

  /**
   * Returns the filter, or {@code null} if the database would compare the stored form differently.
   */
  @Nullable Map<String, ?> toGraphql() {
    if ((field.isNested() && !isStringEquality()) || (field.kind().isArray() && hasNull)) {
      return null;
    }
    Map<String, ?> unset = Map.of(field.name(), Collections.singletonMap("_eq", null));
    boolean matchesUnset = test(field.unsetValue());
    if (operands.isEmpty() && matchesUnset) {
      return unset;
    }
    Map<String, ?> operation = operation();
    if (operation == null) {
      return null;
    }
    Map<String, ?> filter = field.filter(operation);
    return matchesUnset ? Map.of("_or", List.of(filter, unset)) : filter;
  }

  /**
   * Inside JSON, other comparisons differ: times and long numbers are strings, and a missing path
   * is not null.
   */
  private boolean isStringEquality() {
    return operator == Filter.Operator.IN
        && field.kind() == FieldKind.STRING
        && !hasNull
        && field.unsetValue() == null;
  }

  private @Nullable Map<String, ?> operation() {
    return switch (operator) {
      case IN ->
          !hasOneStoredForm(field.kind())
              ? null
              : operands.size() == 1 ? Map.of("_eq", stored().getFirst()) : Map.of("_in", stored());
      case CONTAINS ->
          hasOneStoredForm(field.kind().element())
              ? Map.of("_any", Map.of("_eq", stored().getFirst()))
              : null;
      case STARTS_WITH -> like("");
      case CONTAINS_TEXT -> like("%");
      case GT, GE, LT, LE ->
          JavaComparison.isStoredInOrder(field)
              ? Map.of("_" + operator.name().toLowerCase(Locale.ROOT), stored().getFirst())
              : null;
    };
  }

  /**
   * Returns whether equal values are also equal for the database; 1.0 and 1.00 as strings are not.
   */
  private boolean hasOneStoredForm(@Nullable FieldKind kind) {
    if (kind == null
        || kind.isArray()
        || kind == FieldKind.JSON
        || kind == FieldKind.BLOB
        || field.isCustomized()) {
      return false;
    }
    if (kind == FieldKind.DECIMAL) {
      return Number.class.isAssignableFrom(field.valueClass());
    }
    return kind != FieldKind.STRING || operands.stream().noneMatch(JavaComparison::hasSeveralForms);
  }

  private @Nullable Map<String, ?> like(String start) {
    return field.isCustomized()
        ? null
        : Map.of("_like", start + operands.getFirst().toString().replace("%", "[%%]") + "%");
  }

  private List<Object> stored() {
    if (field.kind() == FieldKind.DECIMAL) {
      // A peer that does not know the declaration rejects a number, but would compare a string.
      return operands.stream().<Object>map(operand -> new BigDecimal(operand.toString())).toList();
    }
    return operands.stream()
        .map(operand -> Objects.requireNonNull(ValueConverter.input(field.encode(operand))))
        .toList();
  }
}
