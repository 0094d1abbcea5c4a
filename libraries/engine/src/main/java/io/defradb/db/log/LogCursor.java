package io.defradb.db.log;

import org.jspecify.annotations.Nullable;

/** Iterates over log entries in their order. Close it. Not thread-safe. */
public interface LogCursor extends AutoCloseable {
  /** Returns the next entry, or {@code null} at the end. */
  @Nullable LogEntry next();

  @Override
  void close();
}
