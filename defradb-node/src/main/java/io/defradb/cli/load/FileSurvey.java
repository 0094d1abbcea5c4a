package io.defradb.cli.load;

import io.defradb.cli.cell.Field;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.rows.Notes;
import io.defradb.cli.rows.Row;
import io.defradb.cli.rows.RowSource;
import io.defradb.document.FieldKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a whole file before anything is stored. It assigns the columns to fields, infers the type
 * of a new collection, and finds out how numbers and dates are written. So a value in the last row
 * counts as much as one in the first.
 */
public final class FileSurvey {
  /** The field of a new collection without a key that keeps equal rows apart. */
  private static final String ROW_ID = "rowID";

  private static final String MONGO_ID = "_id";
  private static final int COLUMNS_MAX = 2_000;

  private final String collection;
  private final @Nullable Target existing;
  private final ColumnChoices choices;
  private final Spelling spelling;
  private final Notes notes;
  private final Map<String, ColumnSurvey> columns = new LinkedHashMap<>();
  private final Map<String, String> columnsByField = new HashMap<>();
  private final List<String> unknown = new ArrayList<>();
  private long rows;

  /** The collection, and how the columns are converted for it. */
  public static final class Result {
    private final Target target;
    private final long rows;
    private final Map<String, ColumnReader> readers;

    private Result(Target target, long rows, Map<String, ColumnReader> readers) {
      this.target = target;
      this.rows = rows;
      this.readers = readers;
    }

    public Target target() {
      return target;
    }

    /** Returns the number of rows, including those that will be rejected. */
    public long rows() {
      return rows;
    }

    Map<String, ColumnReader> readers() {
      return readers;
    }
  }

  /**
   * Prepares a survey.
   *
   * @param existing {@code null} = the collection is new
   */
  public FileSurvey(
      String collection,
      @Nullable Target existing,
      ColumnChoices choices,
      Spelling spelling,
      Notes notes) {
    this.collection = collection;
    this.existing = existing;
    this.choices = choices;
    this.spelling = spelling;
    this.notes = notes;
  }

  /** Reads the file. Throws an error that names a flag if the file leaves a question open. */
  public Result run(RowSource source) throws IOException, InterruptedException {
    source.columns().forEach(this::column);
    requireKnown();
    source.read(this::add);
    requireKnown();
    var numbers = new Evidence();
    var dates = new Evidence();
    columns.values().forEach(column -> column.report(numbers, dates));
    Map<String, ColumnReader> readers = new LinkedHashMap<>();
    columns.forEach(
        (name, column) ->
            readers.put(name, column.decide(numbers, dates, source.impliesDecimalPoint(), notes)));
    Target target = existing == null ? inferred(readers) : existing;
    for (String name : target.key()) {
      boolean isFilled =
          target.generated().contains(name)
              || Objects.requireNonNull(target.field(name)).defaultValue() != null;
      if (rows > 0 && !isFilled && !columnsByField.containsKey(name)) {
        throw new CommandException(
            "the file has no column for the key %s: give --rename COLUMN=%s".formatted(name, name));
      }
    }
    return new Result(target, rows, readers);
  }

  private void add(Row row) {
    rows++;
    row.values()
        .forEach(
            (name, value) -> {
              ColumnSurvey column = column(name);
              if (column != null) {
                column.add(row.line(), value);
              }
            });
    if (notes.isProgressDue()) {
      notes.print(rows + " rows are checked");
    }
  }

  /** Returns the survey of a column; {@code null} if it is ignored or has no field. */
  private @Nullable ColumnSurvey column(String name) {
    ColumnSurvey known = columns.get(name);
    if (known != null || choices.isIgnored(name) || unknown.contains(name)) {
      return known;
    }
    if (List.of(Row.REASON, Target.DOC_ID).contains(choices.name(name))) {
      if (notes.isNew(name)) {
        notes.print("The column " + name + " is ignored; --rename would import it.");
      }
      return null;
    }
    if (columns.size() + unknown.size() == COLUMNS_MAX) {
      requireKnown();
      throw new CommandException("the file has more than " + COLUMNS_MAX + " columns");
    }
    Field declared = existing == null ? null : existing.fieldOf(choices.name(name));
    if (existing != null && declared == null) {
      unknown.add(name);
      return null;
    }
    String field = declared == null ? newName(name) : declared.name();
    String other = columnsByField.put(field, name);
    if (other != null) {
      throw new CommandException(
          "the columns %s and %s both fill the field %s: give --ignore or --rename"
              .formatted(Notes.excerpt(other), Notes.excerpt(name), field));
    }
    var column = new ColumnSurvey(field, declared == null ? chosen(field) : declared, spelling);
    columns.put(name, column);
    return column;
  }

  private String newName(String column) {
    String name = FieldNames.derive(choices.name(column));
    if (!FieldNames.isValid(name)) {
      throw new CommandException(
          "the column %s needs a name in Latin letters: give --rename COLUMN=FIELD"
              .formatted(Notes.excerpt(column)));
    }
    return name;
  }

  private @Nullable Field chosen(String field) {
    String type = choices.types().get(field);
    return type == null ? null : Field.of(field, type);
  }

  private void requireKnown() {
    if (existing != null && !unknown.isEmpty()) {
      throw new CommandException(
          ("%s has no field for %s: give --rename COLUMN=FIELD or --ignore COLUMN. Its fields are:"
                  + " %s")
              .formatted(
                  collection,
                  String.join(", ", unknown.stream().limit(20).map(Notes::excerpt).toList()),
                  existing.fieldNames()));
    }
  }

  private Target inferred(Map<String, ColumnReader> readers) {
    List<Field> fields =
        new ArrayList<>(readers.values().stream().map(ColumnReader::field).toList());
    if (rows == 0 || fields.isEmpty()) {
      throw new CommandException("the file has no values from which a type could be inferred");
    }
    Stream.concat(choices.types().keySet().stream(), choices.key().stream())
        .filter(name -> !columnsByField.containsKey(name))
        .findFirst()
        .ifPresent(
            name -> {
              throw new CommandException(
                  "--types or --key names %s, but the fields are: %s"
                      .formatted(
                          name, String.join(", ", fields.stream().map(Field::name).toList())));
            });
    List<String> key = choices.key();
    if (key.isEmpty() && fields.stream().anyMatch(FileSurvey::isMongoId)) {
      key = List.of(MONGO_ID);
    }
    if (!key.isEmpty()) {
      List<String> names = key;
      fields.replaceAll( // a key cannot be decimal, and a String has the same digits
          field ->
              names.contains(field.name()) && field.kind() == FieldKind.DECIMAL
                  ? new Field(field.name(), FieldKind.STRING, null)
                  : field);
      return new Target(collection, fields, key, List.of());
    }
    var rowId = new Field(ROW_ID, FieldKind.STRING, null);
    if (!fields.contains(rowId)) {
      if (columnsByField.containsKey(ROW_ID)) {
        throw new CommandException("the column rowID is not a String: give --key or --rename");
      }
      fields.add(rowId);
    }
    return new Target(collection, fields, List.of(), List.of(ROW_ID));
  }

  private static boolean isMongoId(Field field) {
    return field.name().equals(MONGO_ID)
        && (field.kind() == FieldKind.STRING || field.kind() == FieldKind.INT);
  }
}
