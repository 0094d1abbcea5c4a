package io.defradb.cli.rows;

import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.LineDelimiter;
import de.siegmar.fastcsv.writer.QuoteStrategy;
import io.defradb.cli.cell.Field;
import io.defradb.cli.cell.FormulaGuard;
import io.defradb.cli.cell.JsonInput;
import io.defradb.document.FieldKind;
import io.defradb.text.NumberText;
import java.io.IOException;
import java.io.StringWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes documents as CSV. Null is an empty cell, and an empty text is {@code ""}. Lists and JSON
 * values are written as JSON. No cell is a formula, unless the text is written verbatim.
 */
public final class CsvSink implements RowSink {
  /** Tells Excel that a file is UTF-8. */
  public static final String BYTE_ORDER_MARK = "\ufeff";

  /** The strings by which other programs write null. As text, they are quoted. */
  static final Set<String> NULL_WORDS = Set.of("NA", "NULL", "\\N");

  /** Quotes the texts that a reader would otherwise change or split. */
  private record Quotes(char delimiter, Set<String> nulls) implements QuoteStrategy {
    @Override
    public boolean quoteEmpty(int line, int index) {
      return true;
    }

    @Override
    public boolean quoteValue(int line, int index, String value) {
      return value.strip().length() < value.length()
          || value.indexOf(';') >= 0
          || value.indexOf('\t') >= 0
          || (delimiter == '\t' && value.indexOf('\\') >= 0)
          || value.charAt(0) < ' '
          || nulls.contains(value);
    }
  }

  private final Writer out;
  private final List<Field> fields;
  private final char delimiter;
  private final char decimalMark;
  private final Notes notes;
  private final boolean isVerbatim;
  private long emptyRows;
  private long guardedCells;

  /** Writes the header. */
  public CsvSink(
      Writer out,
      List<Field> fields,
      char delimiter,
      char decimalMark,
      boolean isVerbatim,
      Notes notes)
      throws IOException {
    this.out = out;
    this.fields = fields;
    this.delimiter = delimiter;
    this.decimalMark = decimalMark;
    this.isVerbatim = isVerbatim;
    this.notes = notes;
    out.write(
        line(delimiter, new ArrayList<>(fields.stream().map(Field::name).toList()), Set.of()));
  }

  @Override
  public void write(Object document) throws IOException {
    List<@Nullable String> cells = new ArrayList<>(fields.size());
    for (Field field : fields) {
      Object value = JsonInput.get(document, field.name());
      cells.add(value == null ? null : cell(field, value));
    }
    emptyRows += cells.stream().allMatch(Objects::isNull) ? 1 : 0;
    out.write(line(delimiter, cells, NULL_WORDS));
  }

  private String cell(Field field, Object value) {
    if (field.kind() == FieldKind.JSON || field.kind().isArray() || value instanceof Map) {
      return guarded(JsonInput.print(value));
    }
    String text = value.toString();
    return field.isNumber() && NumberText.parse(text, '.') != null
        ? text.replace('.', decimalMark)
        : guarded(text);
  }

  private String guarded(String text) {
    String cell = isVerbatim ? text : FormulaGuard.add(text);
    guardedCells += cell.length() > text.length() ? 1 : 0;
    return cell;
  }

  @Override
  public void finish() {
    if (guardedCells > 0) {
      notes.print(
          ("Cells that a spreadsheet could run as formulas got an apostrophe (%s). `import --unescape-formulas`"
                  + " removes it; for other programs, --verbatim writes the text unchanged.")
              .formatted(guardedCells));
    }
    if (emptyRows > 0) {
      notes.print(
          "Warning: %s rows have no value, and an import skips them. NDJSON keeps such documents."
              .formatted(emptyRows));
    }
  }

  static String guardedUnlessNumber(String text) {
    return NumberText.isNumber(text) ? text : FormulaGuard.add(text);
  }

  /** Returns one row with its line break. The strings in {@code nulls} are quoted. */
  static String line(char delimiter, List<@Nullable String> cells, Set<String> nulls) {
    var line = new StringWriter();
    CsvWriter.builder()
        .fieldSeparator(delimiter)
        .lineDelimiter(LineDelimiter.LF)
        .quoteStrategy(new Quotes(delimiter, nulls))
        .bufferSize(0)
        .build(line)
        .writeRecord(cells);
    return line.toString();
  }
}
