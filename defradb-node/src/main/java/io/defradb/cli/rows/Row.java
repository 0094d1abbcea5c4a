package io.defradb.cli.rows;

import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A row of a CSV file, or an object of a JSON file.
 *
 * @param line the line in which it begins, from 1
 * @param number its position among the rows, from 1; 0 = the line identifies it
 * @param values by column: {@code null}, a {@code Cell}, an {@code ExtendedJson}, or JSON input
 * @param problem why the row cannot be read; {@code null} = it can
 * @param length its approximate number of characters
 * @param withReason returns the row's text for the file of rejected rows, given the reason
 */
public record Row(
    long line,
    long number,
    Map<String, @Nullable Object> values,
    @Nullable String problem,
    int length,
    UnaryOperator<String> withReason) {

  /** The column that holds the reason in a file of rejected rows. An import ignores it. */
  public static final String REASON = "_error";

  /** Returns the row's location, for a message. */
  public String place() {
    return place(line, number);
  }

  /** Returns the location of the row with this line and number. */
  public static String place(long line, long number) {
    return "line " + line + (number == 0 ? "" : ", row " + number);
  }
}
