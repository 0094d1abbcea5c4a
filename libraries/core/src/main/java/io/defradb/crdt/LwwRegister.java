package io.defradb.crdt;

import io.defradb.multiformats.Bytes;

/**
 * Decides which of two writes to a last-writer-wins CRDT field wins: the one with the higher
 * priority (commit height), then the greater value in unsigned byte order.
 */
public final class LwwRegister {
  private LwwRegister() {}

  /**
   * Returns whether a write replaces the current value.
   *
   * @param currentData the current value, not encrypted; CBOR null if absent
   * @param data the new value, not encrypted
   */
  public static boolean wins(long currentPriority, Bytes currentData, long priority, Bytes data) {
    int byPriority = Long.compareUnsigned(priority, currentPriority);
    return byPriority > 0 || (byPriority == 0 && data.compareTo(currentData) > 0);
  }
}
