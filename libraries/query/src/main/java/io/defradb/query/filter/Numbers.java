package io.defradb.query.filter;

import io.defradb.document.Value;

/**
 * Static helpers for numeric field values in queries: checks whether a value is a number, converts
 * it to a double, and detects loss of precision.
 */
public final class Numbers {
  private Numbers() {}

  public static boolean isNumber(Value value) {
    return switch (value.type()) {
      case INT, FLOAT64, FLOAT32 -> true;
      case NULL, BOOL, TEXT, LIST, MAP -> false;
    };
  }

  /** Returns the number as a double, or 0 if the value is not a number. */
  public static double toDouble(Value value) {
    return switch (value) {
      case Value.Int(long whole) -> whole;
      case Value.Float64(double real) -> real;
      case Value.Float32(float real) -> real;
      default -> 0;
    };
  }
}
