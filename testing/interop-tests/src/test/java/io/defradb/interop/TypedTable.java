package io.defradb.interop;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A table with columns of many types and a composite key, whose rows change at random. The number
 * {@code slot} decides a row's key, and the column {@code note} is left to other writers.
 */
final class TypedTable {
  /** The rows below this slot are updated, but keep their keys and are never deleted. */
  static final int LASTING_SLOTS = 5;

  private static final int SLOTS = 25;

  /**
   * Debezium's JDBC sink does not escape the texts of an hstore, and binds no arrays of decimals.
   */
  private static final List<String> UNWRITABLE = List.of("hstore", "numeric[]");

  private final Connection database;
  private final String name;
  private final Random random = new Random(1);
  private final List<ColumnType> types =
      ColumnType.ALL.stream().filter(it -> !UNWRITABLE.contains(it.sql())).toList();

  TypedTable(Connection database, String name) {
    this.database = database;
    this.name = name;
  }

  String definition() {
    return "CREATE TABLE %s (id uuid, day date, slot smallint NOT NULL, note text, %s, PRIMARY KEY (id, day))"
        .formatted(name, columns("c%d %s"));
  }

  /** Returns a query of every value as PostgreSQL prints it. Only JSON may be printed otherwise. */
  String query() {
    return "SELECT id, day, slot, %s FROM %s ORDER BY slot"
        .formatted(columns("c%d::%s::text").replace("::json::", "::jsonb::"), name);
  }

  private String columns(String format) {
    return IntStream.range(0, types.size())
        .mapToObj(i -> format.formatted(i, types.get(i).sql()))
        .collect(Collectors.joining(", "));
  }

  /** Inserts the rows that are missing below a slot. */
  void fill(int slots) throws SQLException {
    for (int slot = 0; slot < slots; slot++) {
      insert(slot);
    }
  }

  /** Inserts, updates or deletes a row, or changes its key. */
  void change() throws SQLException {
    int slot = random.nextInt(LASTING_SLOTS, SLOTS);
    switch (random.nextInt(6)) {
      case 0, 1 -> insert(slot);
      case 2 -> execute("DELETE FROM %s WHERE slot = %d".formatted(name, slot));
      case 3 ->
          execute(
              "UPDATE %1$s SET (id, day, slot) = (%2$s) WHERE slot = %3$d AND NOT EXISTS (SELECT FROM %1$s WHERE slot = %4$d)"
                  .formatted(name, key(slot + 1), slot, slot + 1));
      default -> {
        int column = random.nextInt(types.size());
        execute(
            "UPDATE %s SET c%d = %s WHERE slot IN (%d, %d)"
                .formatted(name, column, value(types.get(column)), slot, slot % LASTING_SLOTS));
      }
    }
  }

  private void insert(int slot) throws SQLException {
    String values = types.stream().map(this::value).collect(Collectors.joining(", "));
    execute(
        "INSERT INTO %s VALUES (%s, 'original', %s) ON CONFLICT DO NOTHING"
            .formatted(name, key(slot), values));
  }

  private static String key(int slot) {
    return "md5('%1$d')::uuid, '1969-12-25'::date + %1$d, %1$d".formatted(slot);
  }

  private String value(ColumnType type) {
    return random.nextInt(8) == 0 ? "NULL" : type.literal(type.ordinary().apply(random));
  }

  private void execute(String sql) throws SQLException {
    PostgresServer.execute(database, sql);
  }
}
