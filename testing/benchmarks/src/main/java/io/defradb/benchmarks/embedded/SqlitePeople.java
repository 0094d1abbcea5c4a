package io.defradb.benchmarks.embedded;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/** A table of SQLite with a write-ahead log, which is ordered by its key. */
final class SqlitePeople implements People {
  private final Connection connection;
  private final PreparedStatement upsert;
  private final PreparedStatement select;

  SqlitePeople(Path folder, boolean isSynced) throws SQLException {
    connection = DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("people.db"));
    try (Statement statement = connection.createStatement()) {
      statement.execute("PRAGMA journal_mode = WAL");
      statement.execute("PRAGMA synchronous = " + (isSynced ? "FULL" : "NORMAL"));
      statement.execute(
          "CREATE TABLE IF NOT EXISTS person (id TEXT PRIMARY KEY, name TEXT, age INT, score REAL, sent INT) WITHOUT ROWID");
    }
    upsert = connection.prepareStatement("INSERT OR REPLACE INTO person VALUES (?, ?, ?, ?, ?)");
    select = connection.prepareStatement("SELECT name, age, score, sent FROM person WHERE id = ?");
  }

  @Override
  public void save(List<Person> people) throws SQLException {
    connection.setAutoCommit(false);
    for (Person person : people) {
      upsert.setString(1, person.id());
      upsert.setString(2, person.name());
      upsert.setInt(3, person.age());
      upsert.setDouble(4, person.score());
      upsert.setLong(5, person.sent());
      upsert.addBatch();
    }
    upsert.executeBatch();
    connection.setAutoCommit(true); // which commits
  }

  @Override
  public Person get(String id) throws SQLException {
    select.setString(1, id);
    try (ResultSet row = select.executeQuery()) {
      row.next();
      return new Person(id, row.getString(1), row.getInt(2), row.getDouble(3), row.getLong(4));
    }
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
