package io.defradb.lake;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.consumer.FieldEncodings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each field of a collection its column in the Parquet files. A column has one encoding, so a
 * field that arrives in another one needs a further column. Not thread-safe.
 */
final class FieldColumns {
  private static final Logger LOG = LoggerFactory.getLogger(FieldColumns.class);

  private final String collection;
  private final Map<String, String> typesInFiles;
  private final Set<String> newColumns;
  private List<Column> columns;
  private @Nullable JsonNode lastSchema;
  private Map<String, String> lastNames = Map.of();

  /**
   * The column {@code name} has the values of {@code field} in one of the {@link FieldEncodings}.
   */
  record Column(String field, String encoding, String name) {}

  /**
   * Continues with the stored {@code columns}.
   *
   * @param typesInFiles the SQL types of the existing columns, by name
   * @param newColumns the fields, as {@code Collection.field}, that may get a further column
   */
  FieldColumns(
      String collection,
      List<Column> columns,
      Map<String, String> typesInFiles,
      Set<String> newColumns) {
    this.collection = collection;
    this.columns = columns;
    this.typesInFiles = typesInFiles;
    this.newColumns = newColumns;
  }

  List<Column> columns() {
    return columns;
  }

  /**
   * Returns the column of each field in the schema of a document.
   *
   * @throws IllegalStateException if a field needs a further column that the user has not allowed
   */
  Map<String, String> names(JsonNode schema) {
    if (!schema.equals(lastSchema)) {
      List<Column> all = new ArrayList<>(columns);
      Map<String, String> encodings = FieldEncodings.of(schema);
      Map<String, String> names = new HashMap<>();
      for (JsonNode field : schema.path("fields")) {
        String name = field.path("field").asText();
        if (!name.equals(Change.DOC_ID)) { // The event has that column itself.
          names.put(name, column(all, field, name, Objects.requireNonNull(encodings.get(name))));
        }
      }
      columns = List.copyOf(all);
      lastSchema = schema;
      lastNames = names;
    }
    return lastNames;
  }

  /** Finds the column of a field in {@code all}, or adds it. */
  private String column(List<Column> all, JsonNode schema, String field, String encoding) {
    Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    taken.addAll(Change.EVENT_COLUMNS.keySet());
    taken.addAll(List.of(Lake.PARTITION_COLUMN, Change.OMITTED));
    String former = null;
    for (int i = 0; i < all.size(); i++) {
      Column column = all.get(i);
      taken.add(column.name());
      if (column.field().equals(field)) {
        String merged = FieldEncodings.merge(column.encoding(), encoding);
        if (merged != null) {
          all.set(i, new Column(field, merged, column.name()));
          return column.name();
        }
        former = "the encoding \"" + column.encoding() + "\"";
      }
    }
    String name = field;
    while (taken.contains(name)) { // SQL ignores case.
      name = "___" + name; // The event's own columns begin with two.
    }
    String type = typesInFiles.get(name); // Older folders record no encodings.
    if (former == null && type != null && !Columns.canStore(type, schema)) {
      former = "the type " + type;
    }
    if (former != null) {
      taken.addAll(typesInFiles.keySet());
      name = furtherColumn(field, encoding, former, taken);
    }
    if (schema.path("name").asText().endsWith("Decimal")) {
      LOG.warn(
          "The column {} of {} has decimals as Kafka Connect encodes them, usually in base64. For"
              + " readable numbers, use a source without logical.types.enabled",
          name,
          collection);
    }
    all.add(new Column(field, encoding, name));
    return name;
  }

  private String furtherColumn(String field, String encoding, String former, Set<String> taken) {
    taken.add(field);
    String name = ViewNames.free(field, taken);
    String fullName = collection + "." + field;
    if (!newColumns.contains(fullName)) {
      throw new IllegalStateException(
          ("The field %s arrives in the encoding \"%s\", but its column has %s: a type, a mask or"
                  + " another setting of the source has changed. Add --new-columns %1$s to write such"
                  + " values to the column %s. Then have the source send a new snapshot, which moves"
                  + " the values of all its documents to the column of its encoding")
              .formatted(fullName, encoding, former, name));
    }
    LOG.warn(
        "The values of {} in the encoding \"{}\" go to the column {}", fullName, encoding, name);
    return name;
  }
}
