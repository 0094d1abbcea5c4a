package io.defradb.cli.rows;

import de.siegmar.fastcsv.reader.CsvParseException;
import io.defradb.cli.cell.Cell;
import io.defradb.cli.cell.DatabaseText;
import io.defradb.cli.cell.FormulaGuard;
import io.defradb.cli.command.CommandException;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a CSV file. An empty cell is null, and {@code ""} is an empty text, unless the file
 * quotes all its cells. Rows without any value are skipped, and counted in a note. Text stays as it
 * is written; if it could mean something else, reading fails with the name of a flag.
 */
public final class CsvSource implements RowSource {
  private static final Pattern REJECTS = Pattern.compile("\"?" + Row.REASON + "\\b");

  private final InputText text;
  private final CsvOptions options;
  private final CsvLayout layout;
  private final Notes notes;
  private final boolean quotesAll;
  private final boolean hasEscapes;

  /** The strings of {@code --null} that are text if they are quoted, as in the files of R. */
  private final Set<String> bareNulls;

  private CsvSource(
      InputText text, CsvOptions options, CsvLayout layout, Notes notes, boolean hasEscapes)
      throws IOException {
    this.hasEscapes = hasEscapes;
    this.text = text;
    this.options = options;
    this.layout = layout;
    this.notes = notes;
    this.quotesAll = isEveryCellQuoted();
    this.bareNulls =
        !quotesAll && layout.names().contains(Row.REASON) ? options.nulls() : findBareNulls();
  }

  private Set<String> findBareNulls() throws IOException {
    Set<String> found = new HashSet<>();
    try (var lines = new Lines()) {
      for (CsvLine line = lines.next();
          line != null && found.size() < options.nulls().size();
          line = lines.next()) {
        for (int i = 0; i < line.cells().size(); i++) {
          String cell = line.cells().get(i).strip();
          if (!cell.isEmpty() && !line.quoted().get(i) && options.nulls().contains(cell)) {
            found.add(cell);
          }
        }
      }
    }
    return found;
  }

  /**
   * Finds the table in a file.
   *
   * @param isField says whether a text names a field of the collection
   */
  public static CsvSource open(
      InputText text, CsvOptions given, Predicate<String> isField, Notes notes) throws IOException {
    InputText.Sample sample = text.sample();
    boolean isOfRejects = REJECTS.matcher(sample.text()).lookingAt();
    boolean hasEscapes = !isOfRejects && DatabaseNulls.hasEscapes(sample.text(), given);
    CsvOptions options =
        isOfRejects
            ? given.forRejects()
            : hasEscapes
                ? given.with(CsvOptions.NO_QUOTE, DatabaseNulls.withEscapes(given))
                : given;
    CsvLayout layout = CsvLayout.find(sample, options, isField.or(Row.REASON::equals));
    Set<String> names = new HashSet<>();
    for (String name : layout.names()) {
      if (!names.add(name)) {
        throw new CommandException(
            "two columns have the name %s: give other names with --columns and --skip %s"
                .formatted(Notes.excerpt(name), layout.skip() + 1));
      }
    }
    if (layout.skip() > 0 && options.skip() == null && layout.hasHeader()) {
      notes.print("The header is line " + (layout.skip() + 1) + "; the lines above are skipped.");
    }
    if (options.nulls().isEmpty() && !isOfRejects && !options.isVerbatim()) {
      options =
          options.with(
              options.quote(),
              DatabaseNulls.amongValues(
                  CsvSample.parse(sample, layout.skip(), layout.delimiter(), options.quote())));
    }
    if (!options.nulls().equals(given.nulls())) {
      notes.print(
          "%s is read as no value%s, as databases write it; --verbatim keeps the text."
              .formatted(
                  String.join(" and ", new TreeSet<>(options.nulls())),
                  hasEscapes ? ", and \\n as a line break" : ""));
    }
    return new CsvSource(text, options, layout, notes, hasEscapes);
  }

  private boolean isEveryCellQuoted() throws IOException {
    try (var lines = new Lines()) {
      for (CsvLine line = lines.next(); line != null; line = lines.next()) {
        if (line.width() > 0 && line.quoted().cardinality() < line.cells().size()) {
          return false;
        }
      }
      return true;
    }
  }

  @Override
  public void read(Visitor visitor) throws IOException, InterruptedException {
    Queue<CsvLine> held = new ArrayDeque<>();
    int skipLast = options.skipLast() == null ? 0 : options.skipLast();
    var totals = new TotalsCheck();
    long emptyRows = 0;
    long firstEmptyLine = 0;
    try (var lines = new Lines()) {
      if (layout.hasHeader()) {
        lines.next();
      }
      for (CsvLine line = lines.next(); line != null; line = lines.next()) {
        if (hasValue(line)) {
          totals.add(line);
          held.add(line);
          if (held.size() > skipLast) {
            visitor.visit(row(held.remove()));
          }
        } else if (Math.max(1, line.cells().size()) >= layout.names().size() && emptyRows++ == 0) {
          firstEmptyLine = line.number();
        }
      }
    }
    if (emptyRows > 0 && notes.isNew("empty rows")) {
      notes.print(
          "Rows without any value are skipped (%s), as in line %s."
              .formatted(emptyRows, firstEmptyLine));
    }
    if (options.skipLast() == null) {
      totals.requireNoTotals();
    }
  }

  /** Blanks are a value, unless they are padding, or the line lacks the cells of a row. */
  private boolean hasValue(CsvLine line) {
    return line.width() > 0
        || (!quotesAll && !line.quoted().isEmpty())
        || (!options.trims()
            && layout.sizes().contains(line.cells().size())
            && line.cells().stream().anyMatch(cell -> !cell.isEmpty()));
  }

  private Row row(CsvLine line) {
    List<String> names = layout.names();
    List<@Nullable Cell> cells = new ArrayList<>(line.cells().size());
    int length = 0;
    for (int i = 0; i < line.cells().size(); i++) {
      cells.add(cell(line, i));
      length += line.cells().get(i).length() + 16;
    }
    Map<String, @Nullable Object> values = new LinkedHashMap<>();
    String problem = null;
    if (!layout.sizes().contains(cells.size()) || line.width() > names.size()) {
      problem = "the number of cells is " + cells.size() + " instead of " + names.size();
    } else if (isHeader(line)) {
      problem = "the row repeats the header";
    } else if (!Objects.equals(options.skipLast(), 0) && TotalsCheck.isSubtotal(line)) {
      problem = "the row looks like a subtotal: --skip-last 0 imports it";
    } else {
      for (int i = 0; i < names.size(); i++) {
        values.put(names.get(i), cells.get(i));
      }
    }
    return new Row(line.number(), 0, values, problem, length, reason -> rejected(reason, cells));
  }

  /** The header of an appended file can begin with a byte-order mark, which also hides a quote. */
  private boolean isHeader(CsvLine line) {
    List<String> names = layout.names();
    if (names.size() < 2
        || !line.cells().subList(1, names.size()).equals(names.subList(1, names.size()))) {
      return false;
    }
    String first = line.cells().get(0).replaceFirst("^\\uFEFF\"?(.*?)\"?$", "$1");
    return names.get(0).equals(first.isEmpty() ? "column1" : first);
  }

  private @Nullable Cell cell(CsvLine line, int index) {
    String written = line.cells().get(index);
    if (hasEscapes) {
      return options.nulls().contains(written)
          ? null
          : new Cell(DatabaseText.unescape(written), false);
    }
    boolean isQuoted = line.quoted().get(index);
    if (!options.isVerbatim()) {
      requireOneMeaning(line, index);
    }
    String cell = isQuoted || !options.trims() ? written : written.strip();
    if ((cell.isEmpty() && (!isQuoted || quotesAll))
        || meansNull(
            isQuoted || options.isVerbatim() ? cell : cell.strip(), isQuoted, line.number())) {
      return null;
    }
    String value = options.isGuarded() ? FormulaGuard.remove(cell) : cell;
    boolean keepsBlanks = options.isVerbatim() && value.strip().length() < value.length();
    return new Cell(value, value.length() < cell.length() || keepsBlanks);
  }

  /** Throws if a cell could be text as it is written, or the notation of some programs. */
  private void requireOneMeaning(CsvLine line, int index) {
    String cell = line.cells().get(index);
    boolean isQuoted = line.quoted().get(index);
    String doubt = null;
    if (layout.isPadded() && line.isPadded(index) && !options.trims()) {
      doubt = "has blanks around it, like the header: --trim removes them";
    } else if (!options.isGuarded() && !FormulaGuard.remove(cell).equals(cell)) {
      doubt =
          "has an apostrophe as an export puts it before a formula: --unescape-formulas removes it";
    } else if (layout.delimiter() == '\t'
        && !isQuoted
        && !DatabaseText.unescape(cell).equals(cell)) {
      doubt =
          "has a backslash sequence as databases write it: --null '\\N' or --null NULL converts it";
    } else if (isQuoted && looksLikeRows(cell) && !layout.names().contains(Row.REASON)) {
      doubt = "looks like several rows between stray quotes: --quote none reads quotes as text";
    }
    if (doubt != null) {
      throw new CommandException(
          "in line %s, %s %s, and --verbatim keeps the cell"
              .formatted(line.number(), Notes.excerpt(cell), doubt));
    }
  }

  /**
   * Returns whether a cell has the delimiters of a whole row for each line break, as between two
   * stray quotes.
   */
  private boolean looksLikeRows(String cell) {
    long expected =
        cell.indexOf('\n') < 0
            ? 0
            : cell.chars().filter(it -> it == '\n').count() * (layout.names().size() - 1);
    return expected > 0 && cell.chars().filter(it -> it == layout.delimiter()).count() == expected;
  }

  /** Applies {@code --null}, and names the first cell that could have the other meaning. */
  private boolean meansNull(String cell, boolean isQuoted, long line) {
    if (!options.nulls().contains(cell)) {
      if (!isQuoted && CsvSink.NULL_WORDS.contains(cell) && notes.isNew("bare " + cell)) {
        notes.print(
            "Warning: %1$s is read as text, as in line %2$s; --null %3$s reads it as no value."
                .formatted(cell, line, cell.startsWith("N") ? cell : "'" + cell + "'"));
      }
      return false;
    }
    boolean isNull = !isQuoted || !bareNulls.contains(cell);
    if (isQuoted && !quotesAll && notes.isNew("quoted " + cell)) {
      notes.print(
          "Warning: %s in quotes is read as %s, as in line %s."
              .formatted(Notes.excerpt(cell), isNull ? "no value" : "text", line));
    }
    return isNull;
  }

  private String rejected(String reason, List<@Nullable Cell> cells) {
    List<@Nullable String> texts = new ArrayList<>();
    cells.forEach(cell -> texts.add(cell == null ? null : cell.text()));
    return withFirst(reason, texts);
  }

  /** Returns a row of the file of rejected rows, which replaces an earlier reason. */
  private String withFirst(String first, List<? extends @Nullable String> others) {
    List<@Nullable String> cells = new ArrayList<>(others);
    int earlier = layout.names().indexOf(Row.REASON);
    if (earlier >= 0 && earlier < cells.size()) {
      cells.remove(earlier);
    }
    cells.addFirst(first);
    cells.replaceAll(cell -> cell == null ? null : CsvSink.guardedUnlessNumber(cell));
    // A space is recognized as a delimiter only between quoted names.
    boolean needsTabs = layout.delimiter() == ' ' && options.delimiter() == null;
    return CsvSink.line(needsTabs ? '\t' : layout.delimiter(), cells, options.nulls());
  }

  @Override
  public List<String> columns() {
    return layout.names();
  }

  @Override
  public @Nullable String indexColumn() {
    return layout.index() < 0 ? null : layout.names().get(layout.index());
  }

  /** Most programs with decimal commas use another delimiter. Rejected rows can come from any. */
  @Override
  public boolean impliesDecimalPoint() {
    return layout.delimiter() == ',' && !layout.names().contains(Row.REASON);
  }

  @Override
  public String rejectsHeader() {
    return CsvSink.BYTE_ORDER_MARK + withFirst(Row.REASON, layout.names());
  }

  @Override
  public String extension() {
    return "csv";
  }

  /** Parses the lines from the header on. */
  private final class Lines implements Closeable {
    private final InputText.RowReader reader = text.open();
    private final Iterator<CsvLine> parser;
    private long lastLine = layout.skip();

    Lines() throws IOException {
      var rest = new BufferedReader(reader);
      for (int i = 0; i < layout.skip() && rest.readLine() != null; i++) {
        reader.endRow(i + 1);
      }
      parser = CsvLine.parser(rest, layout.delimiter(), options.quote(), layout.skip()).iterator();
    }

    /** MySQL's INTO OUTFILE writes a backslash before a tab or a line break within a cell. */
    @Nullable CsvLine next() {
      CsvLine first = nextOfFile();
      if (first == null || !hasEscapes) {
        return first;
      }
      List<String> cells = new ArrayList<>();
      var cell = new StringBuilder();
      for (CsvLine line = first; line != null; line = cell.isEmpty() ? null : nextOfFile()) {
        List<String> parts = line.cells().isEmpty() ? List.of("") : line.cells();
        for (int i = 0; i < parts.size(); i++) {
          cell.append(parts.get(i));
          if (DatabaseText.isContinued(parts.get(i))) {
            cell.append(i + 1 < parts.size() ? 't' : 'n');
          } else {
            cells.add(cell.toString());
            cell.setLength(0);
          }
        }
      }
      return new CsvLine(first.number(), cells, first.quoted());
    }

    private @Nullable CsvLine nextOfFile() {
      try {
        if (!parser.hasNext()) {
          return null;
        }
      } catch (CsvParseException malformed) {
        if (malformed.getCause() instanceof CommandException explained) {
          throw explained;
        }
        throw new CommandException(
            ("%s: the row after line %s has a quote that is not closed, or text after a closing"
                    + " quote: write a quote in a cell as \"\", or give --quote none")
                .formatted(text.name(), lastLine),
            malformed);
      }
      CsvLine line = parser.next();
      lastLine = line.number();
      reader.endRow(lastLine);
      return line;
    }

    @Override
    public void close() throws IOException {
      reader.close();
    }
  }
}
