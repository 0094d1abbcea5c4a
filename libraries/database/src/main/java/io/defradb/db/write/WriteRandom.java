package io.defradb.db.write;

import io.defradb.document.DocId;
import java.util.random.RandomGenerator;

/**
 * Supplies the random values that document writes need: encryption keys, encryption nonces and the
 * nonces of counter increments. Tests can replace it to obtain known bytes. Thread-safe.
 */
public interface WriteRandom {
  /** Returns the nonce for incrementing an existing counter: 0 to 2^63 - 2. */
  long counterNonce();

  /** Returns 32 bytes for one document, field or collection. */
  byte[] encryptionKey(DocId docId, String fieldName);

  /** Returns 12 bytes that are never repeated for the same key. */
  byte[] encryptionNonce();

  static WriteRandom of(RandomGenerator random) {
    return new WriteRandom() {
      @Override
      public long counterNonce() {
        return random.nextLong(Long.MAX_VALUE);
      }

      @Override
      public byte[] encryptionKey(DocId docId, String fieldName) {
        return bytes(32);
      }

      @Override
      public byte[] encryptionNonce() {
        return bytes(12);
      }

      private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
      }
    };
  }
}
