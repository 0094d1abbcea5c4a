package io.defradb.query.filter;

import io.defradb.document.Value;

/**
 * Static helpers for numeric field values in queries: checks whether a value is a number, converts
 * it to a double, and detects loss of precision.
 */
public final class Numbers {
  /** Doubles represent every integer up to this one. */
  private static final long EXACT_END = 1L << 53;

  private Numbers() {}

  /** Returns whether a double represents this number and no neighbouring one. */
  public static boolean isExact(long number) {
    return -EXACT_END < number && number < EXACT_END;
  }

  public static boolean isNumber(Value value) {
    return switch (value.type()) {
      case INT, FLOAT64, FLOAT32 -> true;
      case NULL, BOOL, TEXT, LIST, MAP -> false;
    };
  }

  /** Returns the number as a double, or 0 if the value is not a number. */
  public static double toDouble(Value value) {
    return switch (value.type()) {
      case INT -> ((Value.Int) value).value();
      case FLOAT64 -> ((Value.Float64) value).value();
      case FLOAT32 -> ((Value.Float32) value).value();
      case NULL, BOOL, TEXT, LIST, MAP -> 0;
    };
  }
}
