package io.defradb.storage;

/**
 * Iterates over the entries in a key range of the key-value store, in ascending or descending key
 * order. Call {@code key} and {@code value} only after {@code next} returned true. Not thread-safe.
 */
public interface Cursor extends AutoCloseable {
  /** Moves to the next entry. Returns false at the end, and on every later call. */
  boolean next();

  /** Returns the key. Do not modify it, because it is needed to decrypt the value. */
  byte[] key();

  byte[] value();

  @Override
  void close();
}
