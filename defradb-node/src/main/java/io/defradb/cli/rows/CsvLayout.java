package io.defradb.cli.rows;

import io.defradb.cli.cell.FormulaGuard;
import io.defradb.cli.command.CommandException;
import io.defradb.text.DateText;
import io.defradb.text.NumberText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Where the table of a CSV file begins, and what separates its cells. The beginning of the file
 * decides. Later rows that contradict it have another number of cells, and are rejected.
 *
 * @param skip lines before the header, or before the data if there is no header
 * @param sizes the numbers of cells that a row may have; cells beyond the names must be blank
 * @param index the position of the column that only numbers the rows; -1 = none
 * @param isPadded whether the header has blanks around unquoted names
 */
record CsvLayout(
    char delimiter,
    int skip,
    boolean hasHeader,
    List<String> names,
    Set<Integer> sizes,
    int index,
    boolean isPadded) {

  private static final List<Character> DELIMITERS = List.of(',', ';', '\t', '|');
  private static final Pattern SEP_LINE = Pattern.compile("(?i)\"?sep=(.)\"?[,;\\t]*\\R");

  /**
   * Finds the layout, or throws an error that names the flag which decides.
   *
   * @param isField says whether a text names a field of the collection
   */
  static CsvLayout find(InputText.Sample text, CsvOptions options, Predicate<String> isField) {
    Matcher sep = SEP_LINE.matcher(text.text());
    boolean hasSep = sep.lookingAt();
    int skip = Math.max(options.skip() == null ? 0 : options.skip(), hasSep ? 1 : 0);
    List<Character> delimiters =
        hasSep
            ? List.of(sep.group(1).charAt(0))
            : DataFrameHeader.hasSpaces(text.text()) ? List.of(' ') : DELIMITERS;
    List<CsvSample> samples =
        (options.delimiter() == null ? delimiters : List.of(options.delimiter()))
            .stream()
                .filter(delimiter -> delimiter != options.quote())
                .map(delimiter -> CsvSample.parse(text, skip, delimiter, options.quote()))
                .filter(sample -> !sample.rows().isEmpty())
                .map(DataFrameHeader::completed)
                .toList();
    if (samples.isEmpty()) {
      throw new CommandException(
          "the file has no rows, or its first row has a wrong quote: give --skip or --quote none");
    }
    CsvSample sample = choose(samples, isField);
    if (!options.columns().isEmpty()) {
      List<String> names = options.columns();
      return new CsvLayout(sample.delimiter(), skip, false, names, Set.of(names.size()), -1, false);
    }
    CsvLine header = options.skip() == null ? header(sample, isField) : sample.rows().getFirst();
    List<String> names = names(header);
    if (options.delimiter() == null && names.size() == 1 && header.quoted().isEmpty()) {
      requireNoDelimiter(header);
    }
    Set<Integer> sizes = new HashSet<>(List.of(names.size(), header.cells().size()));
    List<CsvLine> data =
        sample.rows().stream().filter(it -> it.number() > header.number()).toList();
    if (data.size() > 1
        && !names.contains(Row.REASON)
        && data.stream().allMatch(row -> row.cells().size() == names.size() + 1)) {
      sizes.add(names.size() + 1); // each row ends with a delimiter
    }
    return new CsvLayout(
        sample.delimiter(),
        (int) header.number() - 1,
        true,
        names,
        sizes,
        DataFrameHeader.index(header, data),
        IntStream.range(0, header.width()).anyMatch(header::isPadded));
  }

  private static CsvSample choose(List<CsvSample> samples, Predicate<String> isField) {
    Comparator<CsvSample> byFit =
        Comparator.<CsvSample>comparingLong(it -> CsvSample.names(it.rowOfNames(isField), isField))
            .thenComparing(it -> isSingleColumn(it, isField))
            .thenComparingInt(CsvSample::regularity)
            .thenComparingInt(CsvSample::usualSize);
    List<CsvSample> ranked = samples.stream().sorted(byFit.reversed()).toList();
    CsvSample best = ranked.get(0);
    if (ranked.size() > 1 && best.usualSize() > 1 && byFit.compare(best, ranked.get(1)) == 0) {
      throw new CommandException(
          "both %s and %s could separate the cells: give --delimiter"
              .formatted(
                  Notes.excerpt(String.valueOf(best.delimiter())),
                  Notes.excerpt(String.valueOf(ranked.get(1).delimiter()))));
    }
    return best;
  }

  /** Returns whether the file is one named column, whose values may contain other delimiters. */
  private static boolean isSingleColumn(CsvSample sample, Predicate<String> isField) {
    return CsvSample.names(sample.rows().getFirst(), isField) == 1
        && DELIMITERS.stream()
            .noneMatch(it -> sample.rows().getFirst().cells().getFirst().indexOf(it) == 0)
        && sample.rows().stream().allMatch(row -> row.cells().size() == 1);
  }

  /** Returns the header. Only rows that are clearly titles may precede it. */
  private static CsvLine header(CsvSample sample, Predicate<String> isField) {
    CsvLine named = sample.rowOfNames(isField);
    boolean isKnown = CsvSample.names(named, isField) > 0;
    if (!isKnown && DataFrameHeader.isFirstRow(sample)) {
      return sample.rows().getFirst();
    }
    CsvLine header = isKnown ? named : sample.firstFullRow();
    List<CsvLine> above =
        sample.rows().stream().filter(it -> it.number() < header.number()).toList();
    if (!above.isEmpty()) {
      CsvLine last = above.getLast();
      boolean isApart =
          last.number() + 1 < header.number() || last.cells().getFirst().startsWith("#");
      boolean areTitles =
          above.stream().allMatch(row -> 2 * row.filled() <= header.filled())
              && (isKnown
                  || isApart
                  || (last.filled() == 1 && last.width() < header.width() && header.filled() > 2));
      if (!areTitles) {
        long first = above.getFirst().number();
        throw new CommandException(
            "the header could be line %s or line %s: give --skip %s or --skip %s"
                .formatted(first, header.number(), first - 1, header.number() - 1));
      }
    }
    if (!isKnown) {
      requireNames(header, sample.tableWidth());
    }
    return header;
  }

  /** Rejects a file that looks like one column only because most of its rows are incomplete. */
  private static void requireNoDelimiter(CsvLine header) {
    String name = header.cells().getFirst();
    if (DELIMITERS.stream().anyMatch(delimiter -> name.indexOf(delimiter) >= 0)) {
      throw new CommandException(
          "the rows do not have the columns of line %s, %s: correct them, or give --delimiter"
              .formatted(header.number(), Notes.excerpt(name)));
    }
  }

  private static void requireNames(CsvLine header, int width) {
    String remedy =
        (": give --skip with the number of lines before the header (%s for this line), or --columns"
                + " with names if the file has no header")
            .formatted(header.number() - 1);
    if (header.filled() < width) {
      throw new CommandException(
          "line " + header.number() + " does not name every column" + remedy);
    }
    for (String cell : header.cells()) {
      String text = cell.strip();
      if (NumberText.isNumber(text) || DateText.parse(text) != null) {
        throw new CommandException(
            "line "
                + header.number()
                + " has the value "
                + Notes.excerpt(text)
                + " instead of a name"
                + remedy);
      }
    }
  }

  private static List<String> names(CsvLine header) {
    List<String> names = new ArrayList<>();
    for (String cell : header.cells().subList(0, header.width())) {
      names.add(cell.isBlank() ? "column" + (names.size() + 1) : FormulaGuard.remove(cell.strip()));
    }
    return names;
  }
}
