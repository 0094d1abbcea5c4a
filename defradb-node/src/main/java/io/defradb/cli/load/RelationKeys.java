package io.defradb.cli.load;

import io.defradb.cli.cell.Cell;
import io.defradb.cli.cell.ExtendedJson;
import io.defradb.cli.cell.Field;
import io.defradb.cli.cell.JsonInput;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.rows.Notes;
import io.defradb.cli.rows.Row;
import io.defradb.cli.rows.RowSource;
import io.defradb.document.DocIds;
import io.defradb.document.FieldKind;
import io.defradb.document.JsonText;
import io.defradb.document.NumberLiteral;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.document.ValueNotation;
import io.defradb.error.DefraException;
import io.defradb.file.DiskMap;
import io.defradb.text.BooleanText;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts the cells of relations from the other type's key to DocIDs. A key of several fields is a
 * JSON object. In a relation of a type to itself, a key can also name any row of the same file.
 */
public final class RelationKeys implements Closeable {
  private static final Pattern DOC_ID = Pattern.compile("bae-[-\\p{XDigit}]{32,36}");
  private static final Pattern INTEGER = Pattern.compile("(0|-?[1-9]\\d*)(\\.0)?");
  private static final int EXPECTED_DOCUMENTS = 1_000;

  private final Map<String, Target> related;

  /** Maps a collection's keys to the number of their documents, and a DocID. */
  private final Map<String, DiskMap> docIds = new HashMap<>();

  /**
   * Creates a converter that knows no documents yet.
   *
   * @param related the related collections, by the fields that store their DocIDs
   */
  public RelationKeys(Map<String, Target> related) {
    this.related = related;
  }

  /** Reads the keys of the collections to which the file refers by key. */
  public void load(FileSurvey.Result survey, RowSource source, StoredRows stored)
      throws IOException, InterruptedException {
    for (String field : survey.relationsByKey()) {
      Target other = related.get(field);
      if (other == null || other.key().isEmpty() || docIds.containsKey(other.name())) {
        continue;
      }
      var keys = new DiskMap(3, EXPECTED_DOCUMENTS);
      docIds.put(other.name(), keys);
      stored.read(
          other.name(),
          document -> add(keys, Digest.of(other.key(), document.values(other)), document.docId()));
      if (other.name().equals(survey.target().name())) {
        source.read(row -> addRow(keys, survey, row));
      }
    }
  }

  /** Names the rows that refer to a row of the same file which the import has rejected. */
  public void reportMissing(
      FileSurvey.Result survey, RowSource source, StoredRows stored, Notes notes)
      throws IOException, InterruptedException {
    String name = survey.target().name();
    if (!docIds.containsKey(name)) {
      return;
    }
    try (var present = new DiskMap(1, survey.rows())) {
      stored.read(name, document -> present.put(Digest.ofDocId(document.docId()), 1));
      source.read(row -> {
        for (Map.Entry<String, ColumnReader> column : survey.readers().entrySet()) {
          Field field = column.getValue().field();
          Target other = related.get(field.name());
          if (other != null
              && other.name().equals(name)
              && isMissing(field, row.values().get(column.getKey()), present)) {
            notes.print(
                "Warning: %s in %s names a rejected row, and finds no document until it is imported."
                    .formatted(field.name(), row.place()));
          }
        }
      });
    }
  }

  private boolean isMissing(Field field, @Nullable Object cell, DiskMap present)
      throws IOException {
    try {
      return isKey(cell)
          && resolve(field, cell) instanceof String docId
          && present.get(Digest.ofDocId(docId))[0] == 0;
    } catch (DefraException unknownKey) {
      return false; // the row with this cell is rejected itself
    }
  }

  private static void add(DiskMap keys, Digest key, String docId) throws IOException {
    Digest id = Digest.ofDocId(docId);
    keys.put(key, keys.get(key)[0] + 1, id.high(), id.low());
  }

  private static void addRow(DiskMap keys, FileSurvey.Result survey, Row row) throws IOException {
    Target target = survey.target();
    Map<String, Value> values = new HashMap<>();
    try {
      survey
          .readers()
          .forEach((column, reader) -> {
            if (target.key().contains(reader.field().name())) {
              values.put(
                  reader.field().name(),
                  target.storable(reader.field(), reader.read(row.values().get(column))));
            }
          });
    } catch (DefraException invalidKey) {
      return; // the rows that refer to this row are rejected
    }
    Function<String, Value> key = name -> values.getOrDefault(name, Value.NULL);
    Digest digest = Digest.of(target.key(), key);
    if (keys.get(digest)[0] == 0) {
      add(keys, digest, target.docId(key));
    }
  }

  /** Returns whether the cell of a relation is neither empty nor a DocID. */
  static boolean isKey(@Nullable Object cell) {
    return !text(cell).isEmpty() && !DOC_ID.matcher(text(cell)).matches();
  }

  /** Returns the DocID in the cell of a relation, in its canonical form; {@code null} = none. */
  static @Nullable String docIdIn(@Nullable Object cell) {
    try {
      return DOC_ID.matcher(text(cell)).matches() ? DocIds.parse(text(cell)).text() : null;
    } catch (DefraException malformed) {
      return null; // the node rejects the row
    }
  }

  private static String text(@Nullable Object cell) {
    return cell instanceof Cell written ? written.bare() : Objects.toString(cell, "");
  }

  /** Returns the DocID for a key in a relation, and any other cell unchanged. */
  @Nullable Object resolve(Field field, @Nullable Object cell) throws IOException {
    Target other = related.get(field.name());
    if (other == null || !isKey(cell)) {
      return cell;
    }
    Object given =
        cell instanceof Cell written
            ? written.text()
            : cell instanceof ExtendedJson extended ? extended.plain() : cell;
    DiskMap keys = docIds.get(other.name());
    if (keys == null) {
      throw rejected(field, given, "is not a DocID, and " + other.name() + " has no @key");
    }
    String names = String.join(" and ", other.key());
    long[] found;
    try {
      found = keys.get(digest(other, given));
    } catch (DefraException invalid) {
      String form = other.key().size() > 1 ? "a JSON object with the " : "the ";
      throw rejected(
          field, given, "is neither a DocID nor " + form + names + " of " + other.name());
    }
    if (found[0] != 1) {
      throw rejected(
          field,
          given,
          "is the "
              + names
              + (found[0] == 0
                  ? " of no document of "
                      + other.name()
                      + ": import that document first, or change the cell if it was deleted"
                  : " of several documents of " + other.name() + ": give a DocID"));
    }
    return new Digest(found[1], found[2]).docId();
  }

  private static Digest digest(Target other, @Nullable Object given) {
    boolean isComposite = other.key().size() > 1;
    Object key = isComposite && given instanceof String text ? JsonText.parse(text) : given;
    if (key instanceof Map<?, ?> object
        ? !object.keySet().equals(Set.copyOf(other.key()))
        : isComposite) {
      throw new CommandException("the fields are not those of the key");
    }
    return Digest.of(
        other.key(),
        name ->
            part(
                Objects.requireNonNull(other.field(name)).kind(),
                key instanceof Map ? JsonInput.get(key, name) : key));
  }

  /** Reads one field of a key. Only plain notation is accepted, so that 007 never names 7. */
  private static Value part(FieldKind kind, @Nullable Object given) {
    if (given == null) {
      throw new CommandException("a field of the key has no value");
    }
    String text = given.toString();
    Object input =
        switch (kind) {
          case INT -> INTEGER.matcher(text).matches() ? new NumberLiteral(text) : text;
          case BOOLEAN -> BooleanText.isCertain(text) ? BooleanText.parse(text) : text;
          default -> text;
        };
    return ValueNotation.normalize(kind, ValueConverter.EXACT.value(kind, input));
  }

  private static CommandException rejected(Field field, @Nullable Object given, String reason) {
    String text = given instanceof String it ? it : JsonInput.print(given);
    return new CommandException(field.name() + ": " + Notes.excerpt(text) + " " + reason);
  }

  @Override
  public void close() throws IOException {
    for (DiskMap keys : docIds.values()) {
      keys.close();
    }
  }
}
