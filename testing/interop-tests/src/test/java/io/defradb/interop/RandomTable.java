package io.defradb.interop;

import static io.defradb.interop.ColumnType.pick;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;

/**
 * A table in PostgreSQL that is changed by random DML and DDL. Three columns describe each row to
 * the test: {@code slot} is the number from which its key {@code id} is made, {@code origin} stays
 * when its key changes, and {@code risky} is true after it got a value that the sink may reject.
 */
final class RandomTable {
  private static final int SLOTS = 60;
  private static final int COLUMNS_MIN = 10;

  /** Types of keys, and expressions that make a key from a slot. */
  private static final List<Map.Entry<String, String>> KEYS =
      List.of(
          Map.entry("integer", "%d"),
          Map.entry("text", "'key ü ' || %d"),
          Map.entry("uuid", "md5('%d')::uuid"),
          Map.entry("bigint", "9007199254740992 + %d"),
          Map.entry("numeric(12,2)", "%d / 100.0"),
          Map.entry("timestamp", "'2026-01-01'::timestamp + %d * interval '1 microsecond'"));

  /** The types to which {@code ALTER COLUMN} changes a type. */
  private static final Map<String, List<String>> CONVERSIONS =
      Map.of(
          "smallint", List.of("bigint", "float8"),
          "integer", List.of("bigint", "numeric(12,2)", "text"),
          "bigint", List.of("numeric", "text"),
          "real", List.of("float8"),
          "numeric(12,2)", List.of("numeric", "text"),
          "varchar(20)", List.of("text"),
          "date", List.of("timestamp"),
          "timestamp", List.of("timestamptz"),
          "json", List.of("jsonb"),
          "integer[]", List.of("bigint[]"));

  /**
   * A column with random values.
   *
   * @param field its name in the collection and in the copy, which stays when it is renamed
   * @param isRetyped whether its field was made for another type, and may not hold its values
   */
  private record Column(String name, String field, ColumnType type, boolean isRetyped) {}

  private final Connection database;
  private final String name;
  private final Random random;
  private final Map.Entry<String, String> key;
  private final List<Column> columns = new ArrayList<>();
  private final List<Column> dropped = new ArrayList<>();
  private final Map<String, String> renamesByField = new LinkedHashMap<>();
  private int lastNumber;

  /** Creates the table with a column of every type. */
  RandomTable(Connection database, String name, long seed) throws SQLException {
    this.database = database;
    this.name = name;
    this.random = new Random(seed);
    this.key = KEYS.get(Math.floorMod(seed, KEYS.size()));
    execute(
        "CREATE TABLE %s (id %s PRIMARY KEY, slot integer, origin integer, risky boolean)"
            .formatted(name, key.getKey()));
    for (ColumnType type : ColumnType.ALL) {
      add(newColumn(type));
    }
  }

  /** Returns expressions for comparing the rows of this table or of its copy, by field. */
  Map<String, String> normalizedColumns(boolean isOfCopy) {
    Map<String, String> expressions = new LinkedHashMap<>();
    expressions.put("id", ColumnType.named(key.getKey()).normalized().formatted("id"));
    for (Column column : columns) {
      String own = isOfCopy ? column.field() : column.name();
      expressions.put(column.field(), column.type().normalized().formatted(own));
    }
    return expressions;
  }

  /** Runs random statements, partly in transactions. */
  void change(int operations) throws SQLException {
    for (int done = 0; done < operations; ) {
      int kind = random.nextInt(1000);
      int statements = kind < 900 ? 1 : Math.min(operations - done, random.nextInt(2, 8));
      done += statements;
      if (kind < 1) {
        execute("TRUNCATE " + name);
      } else if (kind < 60) {
        alter();
      } else {
        execute("BEGIN");
        for (int i = 0; i < statements; i++) {
          write();
        }
        execute(random.nextInt(20) == 0 ? "ROLLBACK" : "COMMIT");
      }
    }
  }

  /**
   * Renames a column and writes a row, which the sink may reject.
   *
   * @return the sink's {@code field.rename} for all renamed columns
   */
  String rename() throws SQLException {
    Column column = pick(random, columns);
    var renamed =
        new Column("renamed_" + ++lastNumber, column.field(), column.type(), column.isRetyped());
    alter("RENAME " + column.name() + " TO " + renamed.name());
    columns.set(columns.indexOf(column), renamed);
    renamesByField.put(renamed.field(), renamed.name() + ":" + renamed.field());
    execute("UPDATE " + name + " SET risky = true WHERE slot = 0");
    return String.join(",", renamesByField.values());
  }

  /** Writes the row in slot 0, which no random statement changes, and returns its new origin. */
  int mark() throws SQLException {
    replace(0);
    return lastNumber;
  }

  /** Removes a row here and in every copy, whatever the copy has for its key. */
  void clear(int slot) throws SQLException {
    replace(slot);
    execute("DELETE FROM %s WHERE slot = %d".formatted(name, slot));
  }

  /** Removes the rows that the sink may reject again. */
  void clearRisky() throws SQLException {
    execute("DELETE FROM " + name + " WHERE risky");
  }

  private void replace(int slot) throws SQLException {
    Map<String, String> nulls = new LinkedHashMap<>();
    columns.forEach(column -> nulls.put(column.name(), "NULL"));
    execute("DELETE FROM %s WHERE slot = %d".formatted(name, slot));
    insert(slot, nulls);
  }

  private void write() throws SQLException {
    int slot = random.nextInt(1, SLOTS);
    String one = "slot = (SELECT min(slot) FROM %s WHERE slot >= %d)".formatted(name, slot);
    int kind = random.nextInt(100);
    if (kind < 35) {
      insert(slot, values(random.nextInt(columns.size() * 2)));
    } else if (kind < 72) {
      update(values(random.nextInt(1, 5)), one);
    } else if (kind < 74) {
      update(values(1), "slot BETWEEN %d AND %d".formatted(slot, slot + 5));
    } else if (kind < 86) {
      int to = random.nextInt(1, SLOTS);
      Map<String, String> values = values(random.nextInt(2));
      values.put("id", key.getValue().formatted(to));
      values.put("slot", "" + to);
      update(values, one + " AND NOT EXISTS (SELECT FROM %s WHERE slot = %d)".formatted(name, to));
    } else {
      execute("DELETE FROM " + name + " WHERE " + one);
      if (kind < 91) {
        insert(slot, values(3));
      }
    }
  }

  private void insert(int slot, Map<String, String> values) throws SQLException {
    values.put("id", key.getValue().formatted(slot));
    values.put("slot", "" + slot);
    values.put("origin", "" + ++lastNumber);
    execute(
        "INSERT INTO %s (%s) VALUES (%s) ON CONFLICT DO NOTHING"
            .formatted(
                name, String.join(", ", values.keySet()), String.join(", ", values.values())));
  }

  private void update(Map<String, String> values, String condition) throws SQLException {
    values.putIfAbsent("slot", "slot");
    String assignments =
        values.entrySet().stream()
            .map(value -> value.getKey() + " = " + value.getValue())
            .collect(Collectors.joining(", "));
    execute("UPDATE %s SET %s WHERE %s".formatted(name, assignments, condition));
  }

  /** Returns SQL expressions for up to {@code count} random columns. */
  private Map<String, String> values(int count) {
    Map<String, String> values = new LinkedHashMap<>();
    for (int i = 0; i < count; i++) {
      Column column = pick(random, columns);
      ColumnType type = column.type();
      int kind = random.nextInt(100);
      boolean isExtreme = kind < 3 && !type.extreme().isEmpty();
      if (kind >= (column.isRetyped() ? 15 : 85)) {
        values.put(column.name(), random.nextInt(3) == 0 ? "DEFAULT" : "NULL");
        continue;
      }
      String value = isExtreme ? pick(random, type.extreme()) : type.ordinary().apply(random);
      values.put(column.name(), type.literal(value));
      if (isExtreme || column.isRetyped()) {
        values.put("risky", "true");
      }
    }
    return values;
  }

  private void alter() throws SQLException {
    Column column = pick(random, columns);
    switch (random.nextInt(8)) {
      case 0 -> add(newColumn(pick(random, ColumnType.ALL)));
      case 1 -> add(dropped.isEmpty() ? newColumn(column.type()) : dropped.remove(0));
      case 2, 3 -> drop(column);
      case 4, 5 -> retype();
      case 6 -> alter("ALTER " + column.name() + " SET DEFAULT " + defaultValue(column));
      default -> alter("REPLICA IDENTITY " + (random.nextInt(3) == 0 ? "FULL" : "DEFAULT"));
    }
  }

  private Column newColumn(ColumnType type) {
    String column = type.sql().replace("[]", "s").replaceAll("\\W.*", "") + "_" + ++lastNumber;
    return new Column(column, column, type, false);
  }

  private void add(Column column) throws SQLException {
    alter(
        "ADD %s %s DEFAULT %s".formatted(column.name(), column.type().sql(), defaultValue(column)));
    columns.add(column);
    rewrite(column);
  }

  private void drop(Column column) throws SQLException {
    if (columns.size() > COLUMNS_MIN) {
      alter("DROP " + column.name());
      columns.remove(column);
      dropped.add(column);
      mark(); // Without an event between them, DROP and ADD look like a rename.
    }
  }

  private void retype() throws SQLException {
    List<Column> convertible =
        columns.stream()
            .filter(it -> !it.isRetyped() && CONVERSIONS.containsKey(it.type().sql()))
            .toList();
    if (convertible.isEmpty()) {
      return;
    }
    Column column = pick(random, convertible);
    ColumnType type = ColumnType.named(pick(random, CONVERSIONS.get(column.type().sql())));
    alter("ALTER %1$s DROP DEFAULT, ALTER %1$s TYPE %2$s".formatted(column.name(), type.sql()));
    var retyped = new Column(column.name(), column.field(), type, true);
    columns.set(columns.indexOf(column), retyped);
    rewrite(retyped);
  }

  /**
   * Writes a column's values again, as the manual requires after DDL that changes existing rows:
   * PostgreSQL's log has no events for them.
   */
  private void rewrite(Column column) throws SQLException {
    execute(
        "UPDATE %1$s SET %2$s = %2$s::text::%3$s"
            .formatted(name, column.name(), column.type().sql()));
  }

  private String defaultValue(Column column) {
    String value = column.type().ordinary().apply(random);
    boolean isUsed = random.nextBoolean() && value.length() < 100 && !column.isRetyped();
    return isUsed ? column.type().literal(value) : "NULL";
  }

  private void alter(String action) throws SQLException {
    execute("ALTER TABLE " + name + " " + action);
  }

  private void execute(String sql) throws SQLException {
    PostgresServer.execute(database, sql);
  }
}
