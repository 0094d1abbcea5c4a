package io.defradb.acp;

import org.jspecify.annotations.Nullable;

/**
 * The key-value interface through which access control reads and writes its policies and
 * relationships within one database transaction. Changes are committed together with the
 * transaction's documents, or not at all. For one thread.
 */
public interface AccessStore {
  byte @Nullable [] get(byte[] key);

  void put(byte[] key, byte[] value);

  void delete(byte[] key);

  /** Deletes all keys that begin with {@code prefix}. */
  void deleteAll(byte[] prefix);
}
