package io.defradb.cli.rows;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The flags that describe a CSV file. What is {@code null} is found out from the file.
 *
 * @param quote {@link #NO_QUOTE} if quotes are ordinary characters
 * @param skip lines before the header
 * @param skipLast rows at the end that are not data
 * @param columns names for a file without a header; empty = it has one
 * @param nulls texts that mean null
 * @param isVerbatim whether text that could have another meaning is data, unless a flag says so
 * @param trims whether blanks around unquoted cells are padding
 * @param isGuarded whether apostrophes before formulas are guards, as in an export
 */
public record CsvOptions(
    @Nullable Character delimiter,
    char quote,
    @Nullable Integer skip,
    @Nullable Integer skipLast,
    List<String> columns,
    Set<String> nulls,
    boolean isVerbatim,
    boolean trims,
    boolean isGuarded) {

  /** A character that no text contains. */
  public static final char NO_QUOTE = '\uffff';

  CsvOptions with(char newQuote, Set<String> newNulls) {
    return new CsvOptions(
        delimiter, newQuote, skip, skipLast, columns, newNulls, isVerbatim, trims, isGuarded);
  }

  /** Returns the options for a file of rejected rows, whose layout is not that of its source. */
  CsvOptions forRejects() {
    return new CsvOptions(delimiter, '"', 0, 0, List.of(), nulls, isVerbatim, trims, true);
  }
}
