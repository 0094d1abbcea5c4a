package io.defradb.lake;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the current documents of one collection's folder together with their commits, and converts
 * documents as the writer would. A program can so compare the lake with its node. DuckDB's memory
 * is limited, and it uses temporary files beyond that limit. For one thread.
 */
public final class CurrentRows implements Closeable {
  private static final String MEMORY_LIMIT = "512MB";
  private static final String VIEW = "\"current rows\"";

  private final Connection duck;
  private final boolean exists;
  private final FieldColumns fieldColumns;
  private final Map<String, String> storedTypes = new LinkedHashMap<>();
  private final Map<String, String> types = new LinkedHashMap<>();
  private final Map<String, String> fieldsByColumn = new HashMap<>();

  /**
   * A value of a row.
   *
   * @param json null if the value is null
   * @param isOmitted whether the source has left the value out
   */
  public record Cell(@Nullable String json, boolean isOmitted) {}

  /** A document with its last change. The cells are in the order of {@link #types}. */
  public record Row(String docId, String feed, long seq, String cid, List<Cell> cells) {}

  /**
   * Opens the files that the folder has now. It need not exist.
   *
   * @param replacingFeed the ID of a feed whose documents replace all earlier ones; empty = none
   * @param documents the schemas whose fields are read, as Connect's JsonConverter writes them
   */
  public CurrentRows(Path folder, String replacingFeed, List<JsonNode> documents)
      throws IOException {
    List<Path> files = files(folder);
    this.exists = !files.isEmpty();
    // The writer stores a column before its first file, so the state is read after the files.
    List<FieldColumns.Column> stored = WriterState.read(folder, new ObjectMapper()).columns();
    this.fieldColumns =
        new FieldColumns(String.valueOf(folder.getFileName()), stored, storedTypes, Set.of());
    try {
      this.duck = Lake.memory();
    } catch (SQLException e) {
      throw failure(e);
    }
    try (Statement statement = duck.createStatement()) {
      Path spill = Path.of(System.getProperty("java.io.tmpdir"), "lake-" + UUID.randomUUID());
      statement.execute("SET memory_limit = " + Sql.text(MEMORY_LIMIT));
      statement.execute("SET temp_directory = " + Sql.text(spill.toString()));
      if (exists) {
        statement.execute("CREATE VIEW changes AS " + Lake.changes(files));
        statement.execute("CREATE VIEW " + VIEW + " AS " + Lake.lastRows("changes", replacingFeed));
        describe(statement);
      }
      documents.forEach(this::select);
    } catch (SQLException | RuntimeException e) {
      close();
      throw failure(e);
    }
  }

  private static List<Path> files(Path folder) throws IOException {
    return Files.isDirectory(folder) ? Lake.files(folder) : List.of();
  }

  /** Returns a string that changes when the writer completes a file. */
  public static String version(Path folder) throws IOException {
    List<Path> files = files(folder);
    return files.size() + "/" + files.hashCode();
  }

  private void describe(Statement statement) throws SQLException {
    try (ResultSet columns = statement.executeQuery("DESCRIBE changes")) {
      while (columns.next()) {
        storedTypes.put(columns.getString("column_name"), columns.getString("column_type"));
      }
    }
  }

  private void select(JsonNode document) {
    Map<String, String> names = fieldColumns.names(document);
    names.forEach((field, column) -> fieldsByColumn.put(column, field));
    Columns.of(document.path("fields"), names)
        .types()
        .forEach((column, type) -> types.put(column, storedTypes.getOrDefault(column, type)));
  }

  /** Returns the names of the collections that have files in a lake's folder. */
  public static List<String> collections(Path lake) throws IOException {
    return Lake.collections(lake);
  }

  public boolean exists() {
    return exists;
  }

  /** Returns the SQL types of the columns that are read, by their names. */
  public Map<String, String> types() {
    return Collections.unmodifiableMap(types);
  }

  /** Returns the columns of fields that are not read. */
  public List<String> otherColumns() {
    return storedTypes.keySet().stream()
        .filter(name -> !types.containsKey(name) && !name.equals(Change.DOC_ID))
        .filter(name -> !name.startsWith("__") || name.startsWith("___"))
        .toList();
  }

  public void scan(Consumer<Row> rows) throws IOException {
    if (!exists) {
      return;
    }
    var sql = new StringBuilder("SELECT \"_docID\", \"feed id\", __seq, __cid");
    for (String column : types.keySet()) {
      sql.append(", to_json(").append(storedTypes.containsKey(column) ? Sql.name(column) : "NULL");
      sql.append(")::VARCHAR, ").append(isOmitted(column));
    }
    try (Statement statement = duck.createStatement();
        ResultSet found = statement.executeQuery(sql + " FROM " + VIEW)) {
      while (found.next()) {
        rows.accept(
            new Row(
                String.valueOf(found.getString(1)),
                String.valueOf(found.getString(2)),
                found.getLong(3),
                String.valueOf(found.getString(4)),
                cells(found, 5)));
      }
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  private String isOmitted(String column) {
    String field = Sql.text(fieldsByColumn.getOrDefault(column, column));
    return storedTypes.containsKey(Change.OMITTED)
        ? "coalesce(list_contains(" + Change.OMITTED + ", " + field + "), false)"
        : "false";
  }

  private List<Cell> cells(ResultSet row, int first) throws SQLException {
    List<Cell> cells = new ArrayList<>();
    for (int i = 0; i < types.size(); i++) {
      cells.add(new Cell(row.getString(first + 2 * i), row.getBoolean(first + 2 * i + 1)));
    }
    return cells;
  }

  /** Returns the cells that the lake would have for documents of one schema, in their order. */
  public List<List<Cell>> cellsOf(JsonNode schema, List<JsonNode> documents) throws IOException {
    JsonNode fields = schema.path("fields");
    Map<String, String> names = fieldColumns.names(schema);
    Columns columns = Columns.of(fields, names);
    ArrayNode rows = JsonNodeFactory.instance.arrayNode();
    for (JsonNode document : documents) {
      ObjectNode row = rows.addObject();
      for (JsonNode field : fields) {
        String name = field.path("field").asText();
        row.set(names.getOrDefault(name, name), Columns.value(field, document.get(name)));
      }
    }
    try (PreparedStatement statement = duck.prepareStatement(conversion(columns))) {
      statement.setString(1, rows.toString());
      List<List<Cell>> converted = new ArrayList<>();
      try (ResultSet found = statement.executeQuery()) {
        while (found.next()) {
          converted.add(cells(found, 2));
        }
      }
      return converted;
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  /** Returns a query that converts a JSON array of rows with these columns to the stored types. */
  private String conversion(Columns columns) {
    ArrayNode structure = JsonNodeFactory.instance.arrayNode();
    columns.types().forEach(structure.addObject().put(Change.DOC_ID, "VARCHAR")::put);
    var sql = new StringBuilder("SELECT 1");
    types.forEach((column, type) ->
        sql.append(
            columns.types().containsKey(column)
                ? (", CASE WHEN %1$s IS NOT NULL THEN coalesce("
                        + "to_json(TRY_CAST(%1$s AS %2$s))::VARCHAR, 'unfit') END, false")
                    .formatted(Sql.name(column), type)
                : ", NULL, false"));
    return "%s FROM (SELECT *%s FROM (SELECT unnest(from_json(?::JSON, %s), max_depth := 2)))"
        .formatted(sql, columns.replacedTimes(storedTypes), Sql.text(structure.toString()));
  }

  private static IOException failure(Exception e) {
    return new IOException("Reading the lake failed", e);
  }

  @Override
  public void close() throws IOException {
    try {
      duck.close();
    } catch (SQLException e) {
      throw failure(e);
    }
  }
}
