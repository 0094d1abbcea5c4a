package io.defradb.db;

import org.jspecify.annotations.Nullable;

/**
 * Iterates over the stored documents that a collection scan or an index look-up returns. Close it.
 * Not thread-safe.
 */
public interface DocumentCursor extends AutoCloseable {
  /** Returns the next document, or {@code null} at the end and after it. */
  @Nullable StoredDocument next();

  @Override
  void close();
}
