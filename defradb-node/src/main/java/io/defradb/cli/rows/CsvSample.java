package io.defradb.cli.rows;

import de.siegmar.fastcsv.reader.CsvParseException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The first rows of a CSV file, as they would be with one delimiter.
 *
 * @param rows without blank rows
 */
record CsvSample(char delimiter, List<CsvLine> rows) {
  private static final int ROWS_MAX = 200;

  /** Parses as many rows as the delimiter allows, after the skipped lines. */
  static CsvSample parse(InputText.Sample sample, int skip, char delimiter, char quote) {
    String text = sample.text().lines().skip(skip).collect(Collectors.joining("\n"));
    Iterator<CsvLine> lines =
        CsvLine.parser(new StringReader(text), delimiter, quote, skip).iterator();
    List<CsvLine> rows = new ArrayList<>();
    try {
      while (rows.size() < ROWS_MAX && lines.hasNext()) {
        CsvLine line = lines.next();
        if (line.width() > 0 && (sample.isComplete() || rows.isEmpty() || lines.hasNext())) {
          rows.add(line);
        }
      }
    } catch (CsvParseException anotherDelimiter) {
      return new CsvSample(delimiter, rows);
    }
    return new CsvSample(delimiter, rows);
  }

  /** Returns the most frequent number of cells. */
  int usualSize() {
    return rows.stream()
        .collect(Collectors.groupingBy(row -> row.cells().size(), Collectors.counting()))
        .entrySet()
        .stream()
        .max(Map.Entry.<Integer, Long>comparingByValue().thenComparing(Map.Entry::getKey))
        .map(Map.Entry::getKey)
        .orElse(0);
  }

  /** Rates how much the rows look like a table. Any table of two columns beats a single column. */
  int regularity() {
    int size = usualSize();
    int score = size > 1 ? 3 * ROWS_MAX : 0;
    boolean hasBegun = false;
    for (CsvLine row : rows) {
      boolean fits = row.cells().size() == size;
      hasBegun |= fits;
      score += fits ? 1 : hasBegun ? -2 : 0;
    }
    return score;
  }

  /** Returns the first row that has a cell for every column of the table, or else the first row. */
  CsvLine firstFullRow() {
    int width = tableWidth();
    return rows.stream().filter(row -> row.filled() >= width).findFirst().orElse(rows.getFirst());
  }

  /** Returns the number of columns up to the last one with a value. */
  int tableWidth() {
    int size = usualSize();
    return rows.stream()
        .filter(row -> row.cells().size() == size)
        .mapToInt(CsvLine::width)
        .max()
        .orElse(0);
  }

  /** Returns the first of the rows that name the most fields. */
  CsvLine rowOfNames(Predicate<String> isField) {
    return rows.stream()
        .min(
            Comparator.<CsvLine>comparingLong(row -> -names(row, isField))
                .thenComparingLong(CsvLine::number))
        .orElseThrow();
  }

  /** Returns how many cells of a row are names of fields. */
  static long names(CsvLine row, Predicate<String> isField) {
    return row.cells().stream().map(String::strip).filter(isField).count();
  }
}
