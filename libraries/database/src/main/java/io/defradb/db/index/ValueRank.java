package io.defradb.db.index;

import io.defradb.document.DateTimes;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import java.time.Instant;

/**
 * Maps numeric and date-time field values to order-preserving {@code long} sort keys (ranks) for
 * range queries on an index. A greater or equal value never has a lower rank. Different values can
 * share a rank, so ranks only find candidates.
 */
final class ValueRank {
  private ValueRank() {}

  /** Returns whether values of this kind have ranks. */
  static boolean isFor(FieldKind kind) {
    return switch (kind) {
      case INT, FLOAT64, FLOAT32, DATE_TIME -> true;
      default -> false;
    };
  }

  /** Returns the rank of a value, which must not be null. */
  static long of(FieldKind kind, Value value) {
    return switch (value.type()) {
      case INT -> ofNumber(kind, (double) ((Value.Int) value).value());
      case FLOAT64 -> ofNumber(kind, ((Value.Float64) value).value());
      case FLOAT32 -> ofNumber(kind, ((Value.Float32) value).value());
      case TEXT -> ofInstant(DateTimes.instant(((Value.Text) value).value()));
      case NULL, BOOL, LIST, MAP -> throw new IllegalArgumentException("no rank: " + value.type());
    };
  }

  /** Ranks a number. Float32 values are compared as floats, all other numbers as doubles. */
  private static long ofNumber(FieldKind kind, double number) {
    double compared = (kind == FieldKind.FLOAT32 ? (float) number : number) + 0.0;
    long bits = Double.doubleToLongBits(compared);
    return bits ^ (bits >> 63 & Long.MAX_VALUE);
  }

  private static long ofInstant(Instant instant) {
    return instant.getEpochSecond() * 1000 + instant.getNano() / 1_000_000;
  }
}
