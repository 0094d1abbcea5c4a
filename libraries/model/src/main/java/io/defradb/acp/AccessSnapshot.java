package io.defradb.acp;

import java.util.function.BiConsumer;

/**
 * An {@link AccessStore} that shows one state throughout, with the transaction's own changes, so
 * that several keys can be read consistently.
 */
public interface AccessSnapshot extends AccessStore {
  /** Passes each key that begins with {@code prefix} to {@code visitor}, with its value. */
  void forEach(byte[] prefix, BiConsumer<byte[], byte[]> visitor);
}
