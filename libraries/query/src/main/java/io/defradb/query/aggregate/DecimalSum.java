package io.defradb.query.aggregate;

import io.defradb.document.DecimalStrings;
import io.defradb.document.InputText;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.math.BigDecimal;
import java.math.RoundingMode;

/** Computes {@code _sum} or {@code _avg} of decimals, as a string. */
final class DecimalSum implements Accumulator {
  /** Number of places that an average can have beyond those of its values. */
  private static final int AVERAGE_PLACES = 20;

  private final boolean isAverage;
  private BigDecimal sum = BigDecimal.ZERO;
  private long count;

  private DecimalSum(boolean isAverage) {
    this.isAverage = isAverage;
  }

  static Accumulator total() {
    return new DecimalSum(false);
  }

  static Accumulator average() {
    return new DecimalSum(true);
  }

  /** Adds a value. Throws INVALID_VALUE if it is no number, because the result would be wrong. */
  @Override
  public void add(Value value) {
    if (value.isNull()) {
      return;
    }
    BigDecimal number =
        value instanceof Value.Text text ? DecimalStrings.parse(text.value()) : null;
    if (number == null) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          "a decimal field has a value that is not a number: correct it, or leave it out with a"
              + " filter. Such values come first in descending order",
          "Value",
          InputText.excerpt(ValueConverter.input(value)));
    }
    sum = sum.add(number);
    count++;
  }

  @Override
  public Value result() {
    if (isAverage && count == 0) {
      return Value.NULL;
    }
    return new Value.Text((isAverage ? quotient() : sum).toPlainString());
  }

  private BigDecimal quotient() {
    BigDecimal quotient =
        sum.divide(BigDecimal.valueOf(count), sum.scale() + AVERAGE_PLACES, RoundingMode.HALF_EVEN)
            .stripTrailingZeros();
    return quotient.setScale(Math.max(quotient.scale(), sum.scale()), RoundingMode.UNNECESSARY);
  }
}
