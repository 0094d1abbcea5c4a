package io.defradb.connect.iceberg.table;

import org.apache.kafka.connect.errors.ConnectException;

/** Thrown when a table cannot be written until an operator has acted, so a retry cannot help. */
public final class UnusableTableException extends ConnectException {
  private static final long serialVersionUID = 1;

  UnusableTableException(String table, String problem) {
    super("The table " + table + " " + problem);
  }
}
