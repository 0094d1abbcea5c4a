package io.defradb.storage.sealed;

import io.defradb.storage.ColumnFamily;
import io.defradb.storage.SizedCache;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Supplier;

/**
 * Keeps the plain text of the large values that are read repeatedly, such as frames of the log.
 * Without AES instructions, decrypting them is most of the cost of finding a block. A hit needs the
 * same key and the same encrypted bytes, so a changed value is still noticed. Thread-safe.
 */
final class OpenedValues {
  private static final int BYTES_MIN = 1 << 10;
  private static final int BYTES_MAX = 64 << 10;

  /**
   * The tags of recent values. A value is kept only at its second read, so a scan displaces
   * nothing.
   */
  private final AtomicLongArray seen = new AtomicLongArray(1024);

  private final SizedCache<Long, Opened> kept =
      new SizedCache<>(
          Math.min(8 << 20, Runtime.getRuntime().maxMemory() / 64), it -> 2L * it.sealed.length);

  @SuppressWarnings("ArrayRecordComponent") // it is never compared
  private record Opened(ColumnFamily column, byte[] key, byte[] sealed, byte[] plain) {}

  static boolean isWorthKeeping(byte[] sealed) {
    return sealed.length >= BYTES_MIN && sealed.length <= BYTES_MAX;
  }

  byte[] open(ColumnFamily column, byte[] key, byte[] sealed, Supplier<byte[]> decrypt) {
    long tag = ByteBuffer.wrap(sealed).getLong(sealed.length - Long.BYTES);
    Opened known = kept.get(tag);
    if (known != null
        && known.column.equals(column)
        && Arrays.equals(known.key, key)
        && Arrays.equals(known.sealed, sealed)) {
      return known.plain.clone();
    }
    byte[] plain = decrypt.get();
    if (seen.getAndSet(Math.floorMod(tag, seen.length()), tag) == tag) {
      kept.put(tag, new Opened(column, key.clone(), sealed.clone(), plain.clone()));
    }
    return plain;
  }
}
