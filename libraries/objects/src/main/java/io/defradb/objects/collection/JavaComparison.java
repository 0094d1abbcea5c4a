package io.defradb.objects.collection;

import io.defradb.document.FieldKind;
import io.defradb.document.Utf8Order;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.mapping.MappedField;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.time.temporal.TemporalAccessor;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Compares the values of properties in Java, with the results that the database has for the kinds
 * that it compares.
 */
final class JavaComparison {
  private JavaComparison() {}

  static @Nullable Object unwrap(@Nullable Object value) {
    return value instanceof Optional<?> optional ? optional.orElse(null) : value;
  }

  static boolean areEqual(@Nullable Object left, @Nullable Object right) {
    return hasSeveralForms(left) && right != null
        ? compare(left, right) == 0
        : Objects.deepEquals(left, right);
  }

  /** Returns whether values of this class can be equal although they are written differently. */
  static boolean hasSeveralForms(@Nullable Object value) {
    return value instanceof Number
        || value instanceof OffsetDateTime
        || value instanceof ZonedDateTime;
  }

  /** Compares values of one class, or any two numbers. Null comes first. */
  @SuppressWarnings("unchecked") // see requireOrder
  static int compare(@Nullable Object left, @Nullable Object right) {
    if (left == null || right == null) {
      return Boolean.compare(left != null, right != null);
    }
    return switch (left) {
      case Number _ -> new BigDecimal(left.toString()).compareTo(new BigDecimal(right.toString()));
      case TemporalAccessor time when hasSeveralForms(time) ->
          Instant.from(time).compareTo(Instant.from((TemporalAccessor) right));
      case String text -> Utf8Order.INSTANCE.compare(text, (String) right);
      default -> ((Comparable<Object>) left).compareTo(right);
    };
  }

  static void requireOrder(MappedField field) {
    if (!Comparable.class.isAssignableFrom(field.valueClass())) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the values of a property have no order",
          "Field",
          field.name());
    }
  }

  /**
   * Returns whether the stored values are numbers, times or strings, in the order of the Java
   * values.
   */
  static boolean isStoredInOrder(MappedField field) {
    FieldKind kind = field.kind();
    return !field.isCustomized()
        && (kind == FieldKind.DATE_TIME
            || field.valueClass() == String.class && kind == FieldKind.STRING
            || Number.class.isAssignableFrom(field.valueClass())
                && kind != FieldKind.STRING
                && kind != FieldKind.JSON);
  }
}
