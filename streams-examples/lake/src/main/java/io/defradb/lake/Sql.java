package io.defradb.lake;

/**
 * Quotes identifiers and string literals for the DuckDB SQL statements of the data lake example.
 */
final class Sql {
  private Sql() {}

  static String name(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  static String text(String text) {
    return '\'' + text.replace("'", "''") + '\'';
  }
}
