package io.defradb.query.aggregate;

import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.math.BigInteger;

/**
 * A running total for the query aggregates {@code _sum} and {@code _avg}. It is an exact integer
 * while all numbers are integers and the total has at most 64 bits, and otherwise the nearest
 * double.
 */
final class Sum {
  private long whole;

  /** The total of the integers is {@code whole} plus this many times 2 to the 64th. */
  private long carry;

  private double real;
  private boolean isReal;
  private long count;

  /** Adds a number; ignores any other value. */
  void add(Value value) {
    switch (value) {
      case Value.Int(long whole) -> addWhole(whole);
      case Value.Float64(double real) -> addReal(real);
      case Value.Float32(float real) -> addReal(real);
      default -> {
        // Not a number: ignored, and not counted.
      }
    }
  }

  private void addWhole(long number) {
    count++;
    if (isReal) {
      real += number;
      return;
    }
    long sum = whole + number;
    boolean isOverflow = ((whole ^ sum) & (number ^ sum)) < 0;
    if (isOverflow) {
      carry += Long.signum(number);
    }
    whole = sum;
  }

  private void addReal(double number) {
    count++;
    if (!isReal) {
      real = toDouble();
      isReal = true;
    }
    real += number;
  }

  long count() {
    return count;
  }

  /** Returns the total. Throws INVALID_VALUE if it is too large for a double. */
  double toDouble() {
    if (!Double.isFinite(real)) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          "the sum is too large for a Float: leave the largest values out with a filter");
    }
    if (isReal) {
      return real;
    }
    return carry == 0
        ? whole
        : BigInteger.valueOf(carry)
            .shiftLeft(Long.SIZE)
            .add(BigInteger.valueOf(whole))
            .doubleValue();
  }

  Value result() {
    return isReal || carry != 0 ? new Value.Float64(toDouble()) : new Value.Int(whole);
  }
}
