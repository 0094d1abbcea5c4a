package io.defradb.connect.iceberg.table;

import org.jspecify.annotations.Nullable;

/** Thrown when another writer has changed the table first. The work can be planned again. */
final class ConflictException extends RuntimeException {
  private static final long serialVersionUID = 1;

  ConflictException(String table, @Nullable Throwable cause) {
    super("Another writer has changed the table " + table, cause);
  }
}
