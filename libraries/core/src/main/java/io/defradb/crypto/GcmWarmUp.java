package io.defradb.crypto;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Makes AES-GCM fast for large messages. The JVM uses the processor's instructions for AES-GCM only
 * in methods that were called thousands of times, whatever the size of the messages. A process with
 * few and large messages would otherwise stay many times slower. Thread-safe.
 */
public final class GcmWarmUp {
  private static final int LARGE_BYTES = 256 << 10;
  private static final int ROUNDS = 20_000;
  private static final AtomicLong LARGE_TOTAL = new AtomicLong();

  private GcmWarmUp() {}

  /**
   * Encrypts and decrypts many small messages before the first large message, and again whenever
   * the volume of large messages has doubled, because they can make the JVM discard compiled code.
   */
  public static void before(int messageBytes) {
    if (messageBytes < LARGE_BYTES) {
      return;
    }
    long earlier = LARGE_TOTAL.getAndAdd(messageBytes);
    if (Long.highestOneBit(earlier + messageBytes) == Long.highestOneBit(earlier)) {
      return;
    }
    byte[] zeros = new byte[32];
    byte[] message = new byte[64];
    for (int round = 0; round < ROUNDS; round++) {
      byte[] nonce = ByteBuffer.allocate(AesGcm.NONCE_BYTES).putInt(round).array();
      message = AesGcm.open(zeros, nonce, zeros, AesGcm.seal(zeros, nonce, zeros, message));
    }
  }
}
