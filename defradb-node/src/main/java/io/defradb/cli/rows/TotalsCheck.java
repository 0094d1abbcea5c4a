package io.defradb.cli.rows;

import io.defradb.cli.cell.Cell;
import io.defradb.cli.cell.NumberText;
import io.defradb.cli.command.CommandException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Notices a row of totals at the end of a table. Footnotes of one cell may follow it. */
final class TotalsCheck {
  private static final Pattern LABEL =
      Pattern.compile(
          "(?is)(?:(?:grand |sub)?totals?|sum|summe|gesamt(?:summe|ergebnis)?|somme|totaal|totale"
              + "|suma|total g.n.ral|\u5408\u8a08|\u5408\u8ba1):?(?<more>[ (].*)?");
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

  /** Totals have a label, or are amounts in the only row whose first cell is empty. */
  private boolean isTotals(CsvLine line) {
    List<String> filled = line.cells().stream().filter(cell -> !cell.isBlank()).toList();
    if (filled.isEmpty()) {
      return false;
    }
    boolean hasOnlyAmounts = filled.stream().skip(1).allMatch(TotalsCheck::isAmount);
    Matcher label = LABEL.matcher(filled.get(0).strip());
    if (label.matches()) {
      return hasOnlyAmounts || label.group("more") == null;
    }
    return line.cells().get(0).isBlank()
        && unlabelledRows == 1
        && rows - footnotes > 2
        && hasOnlyAmounts
        && isAmount(filled.get(0));
  }

  private static boolean isAmount(String cell) {
    String text = new Cell(cell, false).bare();
    return NumberText.isNumber(text) || NumberText.hasSymbol(text);
  }
}
