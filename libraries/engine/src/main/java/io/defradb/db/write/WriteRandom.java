package io.defradb.db.write;

import io.defradb.db.retention.summary.RunNonce;
import io.defradb.document.DocId;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;

/**
 * Supplies the random values that document writes need: encryption keys, encryption nonces and the
 * nonces of counter increments. Tests can replace it to obtain known bytes. Thread-safe.
 */
public interface WriteRandom {
  /** Returns the nonce for incrementing an existing counter: 0 to 2^63 - 2. */
  long counterNonce();

  /** Returns the nonce of an increment at a height of its counter. */
  default long counterNonce(String collectionId, long height) {
    return counterNonce();
  }

  /** Lets the next increments of a collection begin a new {@link RunNonce run}. */
  default void endRun(String collectionId) {}

  /** Returns 32 bytes for one document, field or collection. */
  byte[] encryptionKey(DocId docId, String fieldName);

  /** Returns 12 bytes that are never repeated for the same key. */
  byte[] encryptionNonce();

  /** Returns the value of a generated field. */
  default UUID uuid() {
    return UUID.randomUUID();
  }

  /** Returns the values for one open store, whose increments belong to {@link RunNonce runs}. */
  static WriteRandom of(RandomGenerator random) {
    return new WriteRandom() {
      private final Map<String, Long> runs = new ConcurrentHashMap<>();

      @Override
      public long counterNonce(String collectionId, long height) {
        long nonce = counterNonce();
        long run = runs.computeIfAbsent(collectionId, _ -> nonce);
        return height > RunNonce.FIRST_HEIGHTS ? RunNonce.of(run, nonce) : nonce;
      }

      @Override
      public void endRun(String collectionId) {
        runs.remove(collectionId);
      }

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

      @Override
      public UUID uuid() {
        ByteBuffer bits = ByteBuffer.wrap(bytes(16));
        long withVersion4 = (bits.getLong() & ~0xf000L) | 0x4000L;
        long withVariant2 = (bits.getLong() >>> 2) | Long.MIN_VALUE;
        return new UUID(withVersion4, withVariant2);
      }

      private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
      }
    };
  }
}
