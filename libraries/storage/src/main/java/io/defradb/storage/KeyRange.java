package io.defradb.storage;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A half-open range of byte keys for scans and range deletes in the ordered key-value store.
 *
 * @param from the first key, inclusive
 * @param to the end, exclusive; {@code null}: the end of the column family
 */
public record KeyRange(byte[] from, byte @Nullable [] to) {
  public static final KeyRange ALL = new KeyRange(new byte[0], null);

  /** Returns the range of all keys that begin with {@code prefix}. */
  public static KeyRange prefix(byte[] prefix) {
    return new KeyRange(prefix, successor(prefix));
  }

  public boolean contains(byte[] key) {
    return Arrays.compareUnsigned(from, key) <= 0
        && (to == null || Arrays.compareUnsigned(key, to) < 0);
  }

  /**
   * Returns the first key after all that begin with {@code prefix}, or {@code null} if there is
   * none.
   */
  private static byte @Nullable [] successor(byte[] prefix) {
    for (int i = prefix.length - 1; i >= 0; i--) {
      if (prefix[i] != (byte) 0xff) {
        byte[] next = Arrays.copyOf(prefix, i + 1);
        next[i]++;
        return next;
      }
    }
    return null;
  }
}
