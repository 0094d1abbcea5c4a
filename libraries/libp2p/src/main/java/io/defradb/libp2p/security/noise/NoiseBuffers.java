package io.defradb.libp2p.security.noise;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * A pool of byte buffers for encrypting and decrypting Noise protocol messages, so that idle libp2p
 * connections hold none. Each buffer fits the longest message including its length prefix.
 * Thread-safe.
 */
final class NoiseBuffers {
  private static final int BUFFER_BYTES = NoisePipe.LENGTH_BYTES + NoisePipe.MESSAGE_BYTES_MAX;
  private static final int POOLED_MAX = 32;

  private final Queue<byte[]> free = new ArrayDeque<>();

  byte[] plain() {
    return take();
  }

  byte[] sealed() {
    return take();
  }

  private synchronized byte[] take() {
    byte[] buffer = free.poll();
    return buffer == null ? new byte[BUFFER_BYTES] : buffer;
  }

  synchronized void release(byte[] buffer) {
    if (free.size() < POOLED_MAX) {
      free.add(buffer);
    }
  }
}
