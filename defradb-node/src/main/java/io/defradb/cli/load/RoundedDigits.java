package io.defradb.cli.load;

import io.defradb.cli.command.CommandException;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes a long integer, such as a card number, of which a spreadsheet has kept 15 digits. */
final class RoundedDigits {
  private static final int SPREADSHEET_DIGITS = 15;
  private static final Pattern LONG_INTEGER = Pattern.compile("-?\\d{16,100}");

  private RoundedDigits() {}

  /** Throws if a row would replace a stored integer by its rounded form. */
  static void requireNone(Draft row, Function<String, Value> stored) {
    for (String name : row.differences(stored)) {
      String given = text(row.value(name));
      String exact = text(stored.apply(name));
      if (LONG_INTEGER.matcher(given).matches()
          && LONG_INTEGER.matcher(exact).matches()
          && given.endsWith("0")
          && Stream.of(RoundingMode.DOWN, RoundingMode.HALF_UP)
              .map(mode -> new BigDecimal(exact, new MathContext(SPREADSHEET_DIGITS, mode)))
              .anyMatch(rounded -> rounded.toPlainString().equals(given))) {
        throw new CommandException(
            ("%s: %s is the stored %s as a spreadsheet rounds it: restore the digits, give"
                    + " --ignore with this column, or import the row as NDJSON if the value is meant")
                .formatted(name, given, exact));
      }
    }
  }

  private static String text(Value value) {
    return value instanceof Value.Text text
        ? text.value()
        : new String(new JsonWriter().value(value).toBytes(), StandardCharsets.UTF_8);
  }
}
