package io.defradb.query.aggregate;

import io.defradb.document.Value;

/**
 * A running total for the query aggregates {@code _sum} and {@code _avg}. It is an exact integer
 * while all numbers are integers and it does not overflow, and a double afterwards.
 */
final class Sum {
  private long whole;
  private double real;
  private boolean isReal;
  private long count;

  /** Adds a number; ignores any other value. */
  void add(Value value) {
    switch (value.type()) {
      case INT -> addWhole(((Value.Int) value).value());
      case FLOAT64 -> addReal(((Value.Float64) value).value());
      case FLOAT32 -> addReal(((Value.Float32) value).value());
      case NULL, BOOL, TEXT, LIST, MAP -> {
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
      isReal = true;
      real = (double) whole + number;
    } else {
      whole = sum;
    }
  }

  private void addReal(double number) {
    count++;
    if (!isReal) {
      isReal = true;
      real = whole;
    }
    real += number;
  }

  long count() {
    return count;
  }

  double toDouble() {
    return isReal ? real : whole;
  }

  Value result() {
    return isReal ? new Value.Float64(real) : new Value.Int(whole);
  }
}
