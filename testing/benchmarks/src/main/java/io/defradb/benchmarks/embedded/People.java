package io.defradb.benchmarks.embedded;

import java.sql.SQLException;
import java.util.List;

/** One database with its own way to store and find a {@link Person} by its text key. */
interface People extends AutoCloseable {
  /** Creates or replaces objects in one transaction. */
  void save(List<Person> people) throws SQLException;

  Person get(String id) throws SQLException;

  @Override
  void close() throws SQLException;
}
