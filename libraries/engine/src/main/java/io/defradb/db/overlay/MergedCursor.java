package io.defradb.db.overlay;

import io.defradb.storage.Cursor;
import io.defradb.storage.SortedChanges;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A key-value cursor that merges a transaction's uncommitted writes with the entries of its store
 * snapshot, in key order. Writes made after it was opened are not visible.
 */
final class MergedCursor implements Cursor {
  private final Cursor stored;
  private final SortedChanges own;
  private final Consumer<byte[]> onRead;
  private boolean isStoredAhead;
  private boolean isStoredEnded;
  private boolean isOwnAhead;
  private boolean isOwnEnded;
  private byte @Nullable [] key;
  private byte @Nullable [] value;

  /**
   * Creates the cursor.
   *
   * @param onRead receives the key of each stored entry that is returned
   */
  MergedCursor(Cursor stored, SortedChanges own, Consumer<byte[]> onRead) {
    this.stored = stored;
    this.own = own;
    this.onRead = onRead;
  }

  @Override
  public boolean next() {
    while (true) {
      if (!isStoredAhead && !isStoredEnded) {
        isStoredAhead = stored.next();
        isStoredEnded = !isStoredAhead;
      }
      if (!isOwnAhead && !isOwnEnded) {
        isOwnAhead = own.next();
        isOwnEnded = !isOwnAhead;
      }
      if (!isOwnAhead && !isStoredAhead) {
        return false;
      }
      int order =
          !isOwnAhead ? 1 : !isStoredAhead ? -1 : Arrays.compareUnsigned(own.key(), stored.key());
      if (order <= 0) {
        isOwnAhead = false;
        isStoredAhead &= order != 0;
        byte[] changed = own.value();
        if (changed == null) {
          continue;
        }
        key = own.key();
        value = changed;
      } else {
        isStoredAhead = false;
        key = stored.key();
        value = null;
        onRead.accept(key);
      }
      return true;
    }
  }

  @Override
  public byte[] key() {
    byte[] current = key;
    if (current == null) {
      throw new IllegalStateException("next was not called");
    }
    return current;
  }

  @Override
  public byte[] value() {
    byte[] current = value;
    return current == null ? stored.value() : current;
  }

  @Override
  public void close() {
    try {
      own.close();
    } finally {
      stored.close();
    }
  }
}
