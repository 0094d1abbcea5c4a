package io.defradb.document;

import io.defradb.error.DefraException;
import java.math.BigDecimal;

/** Removes the differences between decimals or times that are equal, but written differently. */
public final class ValueNotation {
  private ValueNotation() {}

  /** Returns a decimal without trailing zeros, a time in UTC, and any other value unchanged. */
  public static Value normalize(FieldKind kind, Value value) {
    if (!(value instanceof Value.Text text)) {
      return value;
    }
    try {
      return switch (kind) {
        case DECIMAL -> {
          BigDecimal number = DecimalStrings.parse(text.value());
          yield number == null ? value : new Value.Text(number.stripTrailingZeros().toString());
        }
        case DATE_TIME ->
            new Value.Text(DateTimes.canonical(DateTimes.instant(text.value()).toString()));
        default -> value;
      };
    } catch (DefraException invalid) {
      return value; // a peer can store any string
    }
  }

  /** Returns whether two values of a field differ at most in their notation. */
  public static boolean areEqual(FieldKind kind, Value first, Value second) {
    return first.equals(second) || normalize(kind, first).equals(normalize(kind, second));
  }
}
