package io.defradb.cli.load;

import io.defradb.cli.command.CommandException;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.text.NumberText;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recognizes a long integer, such as a card number, of which a program has lost digits. */
final class RoundedDigits {
  private static final int SPREADSHEET_DIGITS = 15;
  private static final int ABBREVIATED_DIGITS_MAX = 6;
  private static final BigDecimal EXACT_DOUBLE_LIMIT = BigDecimal.valueOf(1L << 53);
  private static final Pattern LONG_INTEGER = Pattern.compile("-?\\d{12,100}");
  private static final Pattern ZERO_FILLED = Pattern.compile("-?[1-9]\\d{14}0{1,85}");
  private static final Pattern FLOAT =
      Pattern.compile("-?\\d{1,100}(\\.0+|(\\.\\d{1,100})?[eE]\\+?\\d\\d?)");

  /**
   * A way in which programs round integers.
   *
   * @param isWritten says whether a text has the notation of its results
   */
  record Rounding(Predicate<String> isWritten, UnaryOperator<BigDecimal> round) {
    /** Returns the number in a row; {@code null} if it does not have this notation. */
    @Nullable BigDecimal ofRow(Value value) {
      String text = text(value);
      return isWritten.test(text)
          ? round.apply(new BigDecimal(text.replace(',', '.'))).stripTrailingZeros()
          : null;
    }

    /** Returns a stored value after this rounding; {@code null} if it is not a long integer. */
    @Nullable BigDecimal ofStored(Value value) {
      String text = text(value);
      return LONG_INTEGER.matcher(text).matches()
          ? round.apply(new BigDecimal(text)).stripTrailingZeros()
          : null;
    }
  }

  /** The 15 digits of a spreadsheet, its form 4.00638E+18, and the doubles of pandas and R. */
  static final List<Rounding> ROUNDINGS =
      Stream.concat(
              Stream.of(
                  to(SPREADSHEET_DIGITS, RoundingMode.DOWN, ZERO_FILLED.asMatchPredicate()),
                  to(SPREADSHEET_DIGITS, RoundingMode.HALF_UP, ZERO_FILLED.asMatchPredicate()),
                  new Rounding(
                      RoundedDigits::isInexactDouble, it -> new BigDecimal(it.doubleValue()))),
              IntStream.rangeClosed(1, ABBREVIATED_DIGITS_MAX)
                  .mapToObj(it -> to(it, RoundingMode.HALF_UP, text -> isAbbreviated(text, it))))
          .toList();

  private RoundedDigits() {}

  private static Rounding to(int digits, RoundingMode mode, Predicate<String> isWritten) {
    return new Rounding(isWritten, it -> it.round(new MathContext(digits, mode)));
  }

  private static boolean isAbbreviated(String text, int digits) {
    return NumberText.isAbbreviated(text) && Math.max(1, text.indexOf('E') - 1) == digits;
  }

  /** Returns whether a text is written as a double, and is too large for one to keep its digits. */
  static boolean isInexactDouble(String text) {
    return FLOAT.matcher(text).matches()
        && new BigDecimal(text).abs().compareTo(EXACT_DOUBLE_LIMIT) >= 0;
  }

  /** Returns whether a cell could be a rounded integer, also with thousands separators. */
  static boolean isPossible(String cell) {
    return NumberText.isAbbreviated(cell)
        || isInexactDouble(cell)
        || (cell.length() > SPREADSHEET_DIGITS && cell.endsWith("0") && NumberText.isNumber(cell));
  }

  /** Throws if a row would replace a stored integer by its rounded form. */
  static void requireNone(Draft row, Function<String, Value> stored) {
    for (String name : row.differences(stored)) {
      for (Rounding rounding : ROUNDINGS) {
        BigDecimal given = rounding.ofRow(row.value(name));
        if (given != null && given.equals(rounding.ofStored(stored.apply(name)))) {
          throw new CommandException(
              ("%s: %s is the stored %s with lost digits: restore the digits, give"
                      + " --ignore with this column, or import the row as NDJSON if the value is meant")
                  .formatted(name, text(row.value(name)), text(stored.apply(name))));
        }
      }
    }
  }

  private static String text(Value value) {
    return value instanceof Value.Text text
        ? text.value()
        : new String(new JsonWriter().value(value).toBytes(), StandardCharsets.UTF_8);
  }
}
