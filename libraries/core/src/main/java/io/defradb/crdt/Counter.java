package io.defradb.crdt;

import io.defradb.document.Decimals;
import io.defradb.document.FieldKind;
import io.defradb.document.InputText;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/**
 * Merges increments into a counter CRDT field, whose value is the sum of the increments of all
 * distinct commit blocks. Int wraps around at 64 bits; Float32 adds in single precision. A null
 * increment counts as 0 and turns an unset counter into 0.
 */
public final class Counter {
  private Counter() {}

  /** Adds an increment to the current value; throws {@code NEGATIVE_COUNTER}. */
  public static Value add(CrdtType type, FieldKind kind, Value current, Value increment) {
    boolean isGrowOnly = type == CrdtType.P_COUNTER;
    if (kind == FieldKind.INT) {
      long amount = increment instanceof Value.Int number ? number.value() : 0;
      if (isGrowOnly && amount < 0) {
        throw negative(Long.toString(amount));
      }
      long before = current instanceof Value.Int number ? number.value() : 0;
      return new Value.Int(before + amount);
    }
    if (kind == FieldKind.FLOAT32) {
      float amount = (float) number(increment);
      if (isGrowOnly && amount < 0) {
        throw negative(Decimals.messageText(amount));
      }
      return new Value.Float32((float) number(current) + amount);
    }
    double amount = number(increment);
    if (isGrowOnly && amount < 0) {
      throw negative(Decimals.messageText(amount));
    }
    return new Value.Float64(number(current) + amount);
  }

  /**
   * Rejects a local increment that would not do what it says: one that overflows the counter, and
   * null for a counter with a value. Increments of peers must be merged in any case.
   *
   * @throws DefraException INVALID_VALUE
   */
  public static void checkIncrement(FieldKind kind, Value current, Value increment) {
    if (increment.isNull() && number(current) != 0) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE, "a counter cannot be set to null; give the amount to add");
    }
    Value sum = add(CrdtType.PN_COUNTER, kind, current, increment);
    boolean isOverflow =
        current instanceof Value.Int before && increment instanceof Value.Int amount
            ? (((Value.Int) sum).value() < before.value()) != (amount.value() < 0)
            : Double.isFinite(number(current)) && !Double.isFinite(number(sum));
    if (isOverflow) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          "the sum is beyond the range of a counter of type " + kind.sdl(),
          "Value",
          InputText.excerpt(ValueConverter.input(increment)));
    }
  }

  /**
   * Returns the increment that changes a counter from {@code current} to {@code total}.
   *
   * @throws DefraException INVALID_VALUE if floating-point addition cannot reach the total
   */
  public static Value incrementTo(FieldKind kind, Value current, Value total) {
    if (total instanceof Value.Int wanted) {
      return new Value.Int(wanted.value() - (current instanceof Value.Int now ? now.value() : 0));
    }
    if (total.isNull() && number(current) != 0) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          "a counter cannot be set to null; give its total, or leave it out");
    }
    if (total.isNull()) {
      return total;
    }
    double difference = number(total) - number(current);
    Value increment =
        kind == FieldKind.FLOAT32
            ? new Value.Float32((float) difference)
            : new Value.Float64(difference);
    if (number(add(CrdtType.PN_COUNTER, kind, current, increment)) != number(total)) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          "no increment gives the counter exactly this total; give the amount to add, without"
              + " _docID, in an update instead of an upsert or import",
          "Value",
          InputText.excerpt(ValueConverter.input(total)));
    }
    return increment;
  }

  private static double number(Value value) {
    return switch (value.type()) {
      case FLOAT64 -> ((Value.Float64) value).value();
      case FLOAT32 -> ((Value.Float32) value).value();
      case INT -> ((Value.Int) value).value();
      default -> 0;
    };
  }

  private static DefraException negative(String amount) {
    return new DefraException(
        ErrorCode.NEGATIVE_COUNTER, "value cannot be negative", "Value", amount);
  }

  /** Returns whether an amount is the number zero. */
  public static boolean isZero(Value amount) {
    return switch (amount.type()) {
      case INT -> ((Value.Int) amount).value() == 0;
      case FLOAT64 -> ((Value.Float64) amount).value() == 0;
      case FLOAT32 -> ((Value.Float32) amount).value() == 0;
      case NULL, BOOL, TEXT, LIST, MAP -> false;
    };
  }
}
