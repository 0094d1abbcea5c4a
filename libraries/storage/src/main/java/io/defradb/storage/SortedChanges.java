package io.defradb.storage;

import org.jspecify.annotations.Nullable;

/**
 * Iterates over puts and deletes for one column family in key order, as the input of a bulk write
 * to the key-value store. Each key occurs once. Not thread-safe.
 */
public interface SortedChanges extends AutoCloseable {
  /**
   * Moves to the next change. Returns false at the end. Call {@code key} and {@code value} only
   * after it returned true.
   */
  boolean next();

  byte[] key();

  /** Returns the new value, or {@code null} for a deletion. */
  byte @Nullable [] value();

  @Override
  void close();
}
