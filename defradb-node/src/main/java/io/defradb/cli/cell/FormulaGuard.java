package io.defradb.cli.cell;

import java.util.regex.Pattern;

/**
 * Keeps spreadsheets from running text as a formula, by an apostrophe before it. A spreadsheet that
 * expects another delimiter begins a cell after each semicolon or tab, so these places get an
 * apostrophe, too. {@link #remove} restores every text exactly.
 */
public final class FormulaGuard {
  private static final String SIGN = "[-=+@\uff1d\uff0b\uff0d\uff20]";
  private static final String AT_START = "(?='*+(?:[\\t\\r\\n]| *+" + SIGN + "))";
  private static final String INSIDE = "(?='*+[ \"]*+" + SIGN + ")";
  private static final Pattern UNGUARDED =
      Pattern.compile("^" + AT_START + "|(?<=[;\\t])" + INSIDE);
  private static final Pattern GUARDED =
      Pattern.compile("^'" + AT_START + "|(?<=[;\\t])'" + INSIDE);

  private static final Pattern NEGATIVE_NUMBER =
      Pattern.compile("-(0|[1-9]\\d*+)([.,]\\d++)?([eE][-+]?\\d++)?");

  private FormulaGuard() {}

  /** Returns the text of a cell that shows {@code text}. A plain number is not a formula. */
  public static String add(String text) {
    return NEGATIVE_NUMBER.matcher(text).matches() ? text : UNGUARDED.matcher(text).replaceAll("'");
  }

  /** Removes the apostrophes of {@link #add}. */
  public static String remove(String cell) {
    return cell.indexOf('\'') < 0 ? cell : GUARDED.matcher(cell).replaceAll("");
  }
}
