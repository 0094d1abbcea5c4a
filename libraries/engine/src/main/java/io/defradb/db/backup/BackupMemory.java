package io.defradb.db.backup;

import io.defradb.heap.HeapLimits;

/** Limits the buffers of exports and imports by the heap. */
final class BackupMemory {
  private static final long BUFFER_BYTES_MAX = HeapLimits.ofProcess().heapBytes() / 32;

  private BackupMemory() {}

  /** Returns how many items of {@code itemBytes} one buffer may hold, at most {@code max}. */
  static int count(int max, int itemBytes) {
    return (int) Math.min(max, BUFFER_BYTES_MAX / itemBytes);
  }
}
