package io.defradb.cli.rows;

import io.defradb.cli.cell.Cell;
import io.defradb.cli.command.CommandException;
import io.defradb.text.NumberText;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Notices rows of subtotals, and a row of totals at the end of a table. Footnotes of one cell may
 * follow the totals.
 */
final class TotalsCheck {
  private static final Pattern LABEL =
      Pattern.compile(
          "(?is)(?:(?:grand |sub)?totals?|sum|summe|gesamt(?:summe|ergebnis)?|somme|totaal|totale"
              + "|suma|total g.n.ral|\u5408\u8a08|\u5408\u8ba1):?(?<more>[ (].*)?");

  /** A spreadsheet labels the subtotal of a group as in "North Total". */
  private static final Pattern GROUP_LABEL =
      Pattern.compile("(?is).* (?:(?:sub)?total|summe|ergebnis|totaal|totale)");

  private static final Pattern SUBTOTAL_LABEL =
      Pattern.compile("(?is)(?:sub[- ]?total|zwischensumme|sous-total):?(?: .*)?");
  private static final int FOOTNOTES_MAX = 20;

  private @Nullable CsvLine last;
  private long footnotes;
  private long rows;
  private long unlabelledRows;

  /** Adds the next row that has a value. */
  void add(CsvLine line) {
    if (line.filled() == 1 && !isAmount(line.cells().get(line.width() - 1))) {
      footnotes++;
    } else {
      last = line;
      footnotes = 0;
    }
    rows++;
    unlabelledRows += line.cells().get(0).isBlank() ? 1 : 0;
  }

  /** Throws an error that names the flag which decides, if the table seems to end with totals. */
  void requireNoTotals() {
    if (last != null && footnotes <= FOOTNOTES_MAX && isTotals(last)) {
      throw new CommandException(
          "line %s looks like a row of totals: --skip-last %s skips it, --skip-last 0 imports it"
              .formatted(last.number(), footnotes + 1));
    }
  }

  /**
   * Returns whether a row has only a label of totals and amounts. Unless the label says "subtotal",
   * the row must have an empty cell, because "Total" can also be a name.
   */
  static boolean isSubtotal(CsvLine line) {
    List<String> cells = line.cells();
    int first = 0;
    while (first < cells.size() - 1 && cells.get(first).isBlank()) {
      first++;
    }
    String label = cells.get(first).strip();
    boolean isLabel =
        SUBTOTAL_LABEL.matcher(label).matches()
            || (line.filled() < cells.size()
                && (LABEL.matcher(label).matches() || GROUP_LABEL.matcher(label).matches()));
    return isLabel
        && line.filled() > 1
        && cells.stream().skip(first + 1L).allMatch(cell -> cell.isBlank() || isAmount(cell));
  }

  /** Totals have a label, or are amounts in the only row whose first cell is empty. */
  private boolean isTotals(CsvLine line) {
    List<String> filled = line.cells().stream().filter(cell -> !cell.isBlank()).toList();
    if (filled.isEmpty()) {
      return false;
    }
    boolean hasOnlyAmounts = filled.stream().skip(1).allMatch(TotalsCheck::isAmount);
    Matcher label = LABEL.matcher(filled.getFirst().strip());
    if (label.matches()) {
      return hasOnlyAmounts || label.group("more") == null;
    }
    return line.cells().getFirst().isBlank()
        && unlabelledRows == 1
        && rows - footnotes > 2
        && hasOnlyAmounts
        && isAmount(filled.getFirst());
  }

  private static boolean isAmount(String cell) {
    String text = new Cell(cell, false).bare();
    return NumberText.isNumber(text) || NumberText.hasSymbol(text);
  }
}
