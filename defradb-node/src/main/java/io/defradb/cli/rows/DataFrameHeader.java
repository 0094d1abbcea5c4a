package io.defradb.cli.rows;

import io.defradb.text.DateText;
import io.defradb.text.NumberText;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Recognizes the headers of pandas and R, which do not name the columns of a table's index. */
final class DataFrameHeader {
  private static final Pattern SPACED =
      Pattern.compile("\"[^\"\\r\\n]++\"(?: \"[^\"\\r\\n]++\")*+\\R\"[^\"\\r\\n]*+\" [^\\s,;|]");
  private static final Pattern INTEGER = Pattern.compile("\\d+");

  private DataFrameHeader() {}

  /** Returns whether spaces separate the cells, as they do after R's {@code write.table}. */
  static boolean hasSpaces(String text) {
    return SPACED.matcher(text).lookingAt();
  }

  /** Adds the cell that {@code write.table} omits above the quoted, distinct names of the rows. */
  static CsvSample completed(CsvSample sample) {
    CsvLine first = sample.rows().get(0);
    List<CsvLine> data = sample.rows().subList(1, sample.rows().size());
    int size = first.cells().size();
    boolean lacksCell =
        first.quoted().cardinality() == size
            && data.stream().anyMatch(row -> row.width() > size)
            && data.stream().allMatch(row -> row.cells().size() == size + 1 && row.quoted().get(0))
            && data.stream().map(row -> row.cells().getFirst()).distinct().count() == data.size()
            && (size > 1
                || data.getFirst().cells().getFirst().equals("1")); // or else it could be a title
    if (!lacksCell) {
      return sample;
    }
    List<String> cells = new ArrayList<>(first.cells());
    cells.addFirst("");
    var quoted = new BitSet();
    quoted.set(0, cells.size());
    List<CsvLine> rows = new ArrayList<>(sample.rows());
    rows.set(0, new CsvLine(first.number(), cells, quoted));
    return new CsvSample(sample.delimiter(), rows);
  }

  /** Returns whether the first row names all columns but the leading ones, and data follow it. */
  static boolean isFirstRow(CsvSample sample) {
    List<CsvLine> rows = sample.rows();
    CsvLine first = rows.get(0);
    List<String> names = first.cells().stream().dropWhile(String::isBlank).toList();
    boolean areNumbered =
        IntStream.range(0, names.size()).allMatch(i -> names.get(i).equals(Integer.toString(i)));
    return names.size() < first.cells().size()
        && first.cells().size() == sample.usualSize()
        && (areNumbered || names.stream().allMatch(DataFrameHeader::isName))
        && rows.size() > 1
        && rows.get(1).number() == first.number() + 1
        && !rows.get(1).cells().getFirst().isBlank()
        && !hasSecondHeader(rows);
  }

  /** Returns whether the second row has no numbers or dates, although the third row does. */
  private static boolean hasSecondHeader(List<CsvLine> rows) {
    return rows.size() > 2
        && rows.get(1).cells().stream().allMatch(DataFrameHeader::isName)
        && rows.get(2).cells().stream().anyMatch(cell -> !cell.isBlank() && !isName(cell));
  }

  private static boolean isName(String cell) {
    String text = cell.strip();
    return !text.isEmpty() && !NumberText.isNumber(text) && DateText.parse(text) == null;
  }

  /** Returns the position of an unnamed first column with distinct integers; -1 = none. */
  static int index(CsvLine header, List<CsvLine> data) {
    // In a file of rejected rows, the column follows the reason and has its generated name.
    int at = header.width() > 1 && header.cells().get(0).equals(Row.REASON) ? 1 : 0;
    boolean isUnnamed =
        List.of(at == 0 ? "" : "column1", "Unnamed: 0").contains(header.cells().get(at).strip());
    long numbers =
        data.stream()
            .flatMap(row -> row.cells().stream().skip(at).limit(1))
            .filter(INTEGER.asMatchPredicate())
            .distinct()
            .count();
    return isUnnamed && numbers == data.size() ? at : -1;
  }
}
