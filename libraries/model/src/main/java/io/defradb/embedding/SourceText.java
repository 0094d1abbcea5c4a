package io.defradb.embedding;

import io.defradb.document.Value;
import java.math.BigDecimal;

/**
 * Builds the input text for an embedding model from a document's field values. It has one value per
 * line, formatted as in the Go node, so that the same model returns the same vector.
 */
public final class SourceText {
  private static final double PLAIN_FROM = 1e-4;
  private static final double PLAIN_BELOW = 1e21;
  private static final int EXPONENT_DIGITS_MIN = 2;

  private final StringBuilder text = new StringBuilder();

  /** Appends a number, text or null. */
  public SourceText add(Value value) {
    text.append(
            switch (value) {
              case Value.Null _ -> "<nil>";
              case Value.Text(String string) -> string;
              case Value.Float64(double real) -> number(real, false);
              case Value.Float32(float real) -> number(real, true);
              case Value.Int(long whole) -> Long.toString(whole);
              case Value.Bool(boolean flag) -> Boolean.toString(flag);
              case Value.Items _, Value.Fields _ -> value.toString();
            })
        .append('\n');
    return this;
  }

  private static String number(double value, boolean isSingle) {
    if (value == 0) {
      return 1 / value < 0 ? "-0" : "0";
    }
    if (!Double.isFinite(value)) {
      return Double.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
    }
    BigDecimal shortest =
        new BigDecimal(isSingle ? Float.toString((float) value) : Double.toString(value))
            .stripTrailingZeros();
    double size = Math.abs(value);
    if (size >= PLAIN_FROM && size < PLAIN_BELOW) {
      return shortest.toPlainString();
    }
    int exponent = shortest.precision() - shortest.scale() - 1;
    String digits = Integer.toString(Math.abs(exponent));
    return shortest.movePointLeft(exponent).stripTrailingZeros().toPlainString()
        + (exponent < 0 ? "e-" : "e+")
        + "0".repeat(Math.max(EXPONENT_DIGITS_MIN - digits.length(), 0))
        + digits;
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
