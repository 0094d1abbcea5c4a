package io.defradb.cli.load;

import io.defradb.cli.cell.Cell;
import io.defradb.cli.cell.ExtendedJson;
import io.defradb.cli.cell.Field;
import io.defradb.cli.cell.MongoTypes;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.rows.Notes;
import io.defradb.cli.rows.Row;
import io.defradb.cli.rows.RowSource;
import io.defradb.document.FieldKind;
import io.defradb.text.NumberText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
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

  private static final int COLUMNS_MAX = 2_000;

  /** The members of the one object that pandas writes with the orientations split and table. */
  private static final Set<Set<String>> TABLE_MEMBERS =
      Set.of(
          Set.of("columns", "index", "data"), Set.of("columns", "data"), Set.of("schema", "data"));

  private static final Pattern UNIT = Pattern.compile("[\\p{Sc}%]");

  private final String collection;
  private final @Nullable Target existing;
  private final ColumnChoices choices;
  private final Spelling spelling;
  private final Notes notes;
  private final Map<String, ColumnSurvey> columns = new LinkedHashMap<>();
  private final Map<String, String> columnsByField = new HashMap<>();
  private final List<String> unknown = new ArrayList<>();
  private final Set<String> relationsByKey = new LinkedHashSet<>();
  private final Set<String> relationsByDocId = new HashSet<>();
  private @Nullable String docIdColumn;
  private @Nullable String indexColumn;

  /** Whether the index has a 0 or a 1, with which pandas and R begin to count. */
  private boolean indexHasStart;

  /** Whether the user or a value says that the file comes from MongoDB. */
  private boolean isMongo;

  /**
   * Whether the file is JSON with an {@code _id}, as a plain export of this program can be, too.
   */
  private boolean seemsMongo;

  /**
   * The file's columns among those of {@code --rename}, {@code --ignore} and {@link Row#REASON}.
   */
  private final Set<String> seen = new HashSet<>();

  private boolean isCsv;
  private @Nullable String firstProblem;
  private @Nullable String firstReordered;
  private long readableRows;
  private boolean beginsWithColumns;
  private long rows;

  /** The collection, and how the columns are converted for it. */
  public static final class Result {
    private final FileSurvey survey;
    private final Target target;
    private final Map<String, ColumnReader> readers;
    private final boolean keepsMongoTypes;

    private Result(FileSurvey survey, Target target, Map<String, ColumnReader> readers) {
      this.survey = survey;
      this.target = target;
      this.readers = readers;
      this.keepsMongoTypes =
          (survey.isMongo || survey.seemsMongo) && target.fields().contains(MongoTypes.FIELD);
    }

    public Target target() {
      return target;
    }

    /** Returns the number of rows, including those that will be rejected. */
    public long rows() {
      return survey.rows;
    }

    Map<String, ColumnReader> readers() {
      return readers;
    }

    /** Returns the fields that the file fills. */
    List<String> fields() {
      return readers.values().stream().map(it -> it.field().name()).toList();
    }

    /** Returns the filled fields without generated IDs and row numbers. */
    List<String> contentFields() {
      return fields().stream()
          .filter(it -> !target.generated().contains(it))
          .filter(it -> !it.equals(indexField()))
          .toList();
    }

    /** Returns whether the file has a column of DocIDs or generated IDs, as an export has. */
    boolean hasIds() {
      return docIdColumn() != null || !Collections.disjoint(fields(), target.generated());
    }

    @Nullable String docIdColumn() {
      return survey.docIdColumn;
    }

    /** Returns the fields of the relations in which a cell is not a DocID. */
    Set<String> relationsByKey() {
      return survey.relationsByKey;
    }

    /** Returns the fields of the relations in which a cell is a DocID. */
    public Set<String> relationsByDocId() {
      return survey.relationsByDocId;
    }

    boolean keepsMongoTypes() {
      return keepsMongoTypes;
    }

    /** Returns whether the file's MongoDB types replace those of stored documents. */
    boolean replacesMongoTypes() {
      return keepsMongoTypes && survey.isMongo;
    }

    boolean isCsv() {
      return survey.isCsv;
    }

    /** Returns whether the import gives every row an ID that keeps equal rows apart. */
    public boolean generatesIds() {
      return !fields().containsAll(target.generatedIdentity());
    }

    /** Returns the field that stores the row numbers of pandas or R; {@code null} = none. */
    @Nullable String indexField() {
      String column = Objects.requireNonNullElse(survey.indexColumn, "");
      ColumnReader reader = readers.get(survey.indexColumn);
      // A column that the user has named has values, such as years.
      return reader == null || !survey.indexHasStart || !survey.choices.name(column).equals(column)
          ? null
          : reader.field().name();
    }

    /** Returns whether a field's column has a cell that could be a rounded integer. */
    boolean mayBeRounded(String field) {
      return survey.columns.values().stream()
          .anyMatch(it -> it.name().equals(field) && it.mayBeRounded());
    }

    /** Returns the declared String fields for which the file has codes, such as numbers. */
    List<String> codeFields() {
      return survey.columns.values().stream()
          .filter(ColumnSurvey::hasCodes)
          .map(ColumnSurvey::name)
          .toList();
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
    indexColumn = source.indexColumn();
    isMongo = source.isMongo();
    source.columns().forEach(this::column);
    requireKnown();
    source.read(this::add);
    requireKnown();
    requireNamedColumns();
    isCsv = !source.columns().isEmpty();
    seemsMongo =
        source.canBeMongo()
            && columns.containsKey(MongoTypes.ID)
            && !columnsByField.containsKey(MongoTypes.FIELD.name());
    var numbers = new Evidence();
    var dates = new Evidence();
    columns.values().forEach(column -> column.report(numbers, dates));
    Map<String, ColumnReader> readers = new LinkedHashMap<>();
    columns.forEach((name, column) ->
        readers.put(name, column.decide(numbers, dates, source.impliesDecimalPoint(), notes)));
    Target target = existing == null ? inferred(readers) : existing;
    for (String name : target.key()) {
      boolean isFilled =
          target.generated().contains(name)
              || Objects.requireNonNull(target.field(name)).defaultValue() != null;
      if (readableRows > 0 && !isFilled && !columnsByField.containsKey(name)) {
        throw new CommandException(
            "the file has no column for the key %s: give --rename COLUMN=%s".formatted(name, name));
      }
    }

    var result = new Result(this, target, readers);
    if (isMongo && !result.keepsMongoTypes()) {
      notes.print(
          ("Warning: an export for mongoimport cannot restore types such as $oid and"
                  + " nested $date, unless you first add the schema: extend type %s { %s }")
              .formatted(collection, MongoTypes.FIELD.sdl()));
    }
    if (!isMongo
        && existing != null
        && !isCsv
        && target.fields().contains(MongoTypes.FIELD)
        && !columnsByField.containsKey(MongoTypes.FIELD.name())) {
      notes.print(
          "The file has no types of MongoDB, so stored documents keep theirs; --format mongo replaces them.");
    }
    if (isMongo || columns.containsKey(MongoTypes.ID)) {
      reportRenamed();
    }
    if ((isMongo || seemsMongo) && firstReordered != null) {
      notes.print(
          ("Warning: the fields of nested objects are sorted by name, as those of %s. MongoDB"
                  + " takes an object with another order for another value.")
              .formatted(firstReordered));
    }
    if (rows == 1 && beginsWithColumns && !isCsv && source.canBeMongo() && !isMongo) {
      throw new CommandException(
          "the file is one object, which looks like a table of pandas: write it with"
              + " to_json(orient=\"records\"), or give --format ndjson to store one document");
    }
    return result;
  }

  /** Throws for a misspelled column. Rejected rows of JSON can lack columns of their source. */
  private void requireNamedColumns() {
    if (readableRows == 0 || seen.contains(Row.REASON)) {
      return;
    }
    Set<String> absent = new TreeSet<>(choices.renamed().keySet());
    absent.addAll(choices.ignored());
    absent.removeAll(seen);
    if (!absent.isEmpty()) {
      throw new CommandException(
          "the file has no column %s, which --rename or --ignore names"
              .formatted(String.join(" or ", absent)));
    }
  }

  private void reportRenamed() {
    columns.forEach((name, column) -> {
      if (!choices.name(name).equals(column.name())) {
        notes.print(
            "Warning: %s is renamed to %s, also in an export for mongoimport."
                .formatted(Notes.excerpt(name), column.name()));
      }
    });
  }

  /** Returns whether a value maps row numbers to cells, as pandas writes a column by default. */
  private static boolean isColumn(@Nullable Object value) {
    Object written = value instanceof ExtendedJson extended ? extended.written() : value;
    return written instanceof Map<?, ?> cells
        && !cells.isEmpty()
        && cells.keySet().stream().allMatch(it -> NumberText.isNumber(String.valueOf(it)));
  }

  private void add(Row row) {
    rows++;
    if (row.problem() == null) {
      readableRows++;
    } else if (firstProblem == null) {
      firstProblem = row.place() + ": " + row.problem();
    }
    indexHasStart |=
        row.values().get(indexColumn) instanceof Cell number
            && List.of("0", "1").contains(number.bare());
    if (rows == 1) {
      beginsWithColumns =
          (!row.values().isEmpty() && row.values().values().stream().allMatch(FileSurvey::isColumn))
              || TABLE_MEMBERS.contains(row.values().keySet());
    }
    row.values()
        .forEach((name, value) -> {
          ColumnSurvey column = column(name);
          if (column != null) {
            column.add(row.line(), value);
            isMongo = isMongo || (value instanceof ExtendedJson extended && extended.isConverted());
            if (firstReordered == null
                && value instanceof ExtendedJson extended
                && extended.isReordered()) {
              firstReordered = column.name() + " in " + row.place();
            }
            if (existing != null && existing.relations().containsKey(column.name())) {
              if (RelationKeys.isKey(value)) {
                relationsByKey.add(column.name());
              } else if (RelationKeys.docIdIn(value) != null) {
                relationsByDocId.add(column.name());
              }
            }
          }
        });
    if (notes.isProgressDue()) {
      notes.print(rows + (rows == 1 ? " row is checked" : " rows are checked"));
    }
  }

  /** Returns the survey of a column; {@code null} if it is ignored or has no field. */
  private @Nullable ColumnSurvey column(String name) {
    ColumnSurvey known = columns.get(name);
    String flagName = known == null ? name.replace(",", "") : "";
    if (name.equals(Row.REASON)
        || choices.ignored().contains(flagName)
        || choices.renamed().containsKey(flagName)) {
      seen.add(flagName);
    }
    if (known != null || choices.isIgnored(name) || unknown.contains(name)) {
      return known;
    }
    if (choices.name(name).equals(Target.DOC_ID)) {
      if (existing == null) {
        throw new CommandException(
            "new documents get other DocIDs: give --ignore _docID, or --rename _docID=FIELD to keep these");
      }
      docIdColumn = name;
      return null;
    }
    if (choices.name(name).equals(Row.REASON)) {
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
    if (declared != null && UNIT.matcher(choices.name(name)).find()) {
      notes.print(
          "The column %s fills the field %s, which has no unit: check that its stored values have the same one."
              .formatted(Notes.excerpt(name), field));
    }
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
      throw new CommandException(
          "the file has no values from which a type could be inferred"
              + (firstProblem == null ? "" : ": " + firstProblem));
    }
    Stream.concat(choices.types().keySet().stream(), choices.key().stream())
        .filter(name -> !columnsByField.containsKey(name))
        .findFirst()
        .ifPresent(name -> {
          throw new CommandException(
              "--types or --key names %s, but the fields are: %s"
                  .formatted(name, String.join(", ", fields.stream().map(Field::name).toList())));
        });
    if ((isMongo || seemsMongo) && !columnsByField.containsKey(MongoTypes.FIELD.name())) {
      fields.add(MongoTypes.FIELD);
    }
    List<String> key = choices.key();
    if (key.isEmpty() && fields.stream().anyMatch(FileSurvey::isMongoId)) {
      key = List.of(MongoTypes.ID);
    } else if (key.isEmpty() && columnsByField.containsKey(MongoTypes.ID)) {
      notes.print(
          "Warning: _id is not the key, because its values are not all strings or all integers."
              + " An export sorts the fields of an object, which MongoDB takes for another _id.");
    }
    if (!key.isEmpty()) {
      if (fields.contains(new Field("generation", FieldKind.INT, null))) {
        notes.print(
            "Warning: the node sets the field generation of a key, and it cannot be changed."
                + " If the column has data, give --rename generation=FIELD.");
      }
      List<String> names = key;
      fields.replaceAll( // a key cannot be decimal, and a String has the same digits
          field ->
              names.contains(field.name()) && field.kind() == FieldKind.DECIMAL
                  ? new Field(field.name(), FieldKind.STRING, null)
                  : field);
      return new Target(collection, fields, key, List.of(), "", Map.of(), List.of());
    }
    var rowId = new Field(ROW_ID, FieldKind.STRING, null);
    if (!fields.contains(rowId)) {
      if (columnsByField.containsKey(ROW_ID)) {
        throw new CommandException("the column rowID is not a String: give --key or --rename");
      }
      fields.add(rowId);
    }
    return new Target(collection, fields, List.of(), List.of(ROW_ID), "", Map.of(), List.of());
  }

  private static boolean isMongoId(Field field) {
    return field.name().equals(MongoTypes.ID)
        && (field.kind() == FieldKind.STRING || field.kind() == FieldKind.INT);
  }
}
