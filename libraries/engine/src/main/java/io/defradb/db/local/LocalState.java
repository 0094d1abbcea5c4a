package io.defradb.db.local;

import io.defradb.storage.Cursor;
import io.defradb.storage.DigestMask;
import io.defradb.storage.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * A transaction's access to the local records, by their stored keys. Reads see the transaction's
 * snapshot and its own writes, and take part in the conflict check. Writes are stored in the same
 * batch as the commits. Other packages pass it to a {@link LocalTable}, and use no stored keys.
 */
public interface LocalState {
  /** Returns the mask for the digests of blocks in keys. */
  default DigestMask mask() {
    return DigestMask.NONE;
  }

  byte @Nullable [] get(byte[] key);

  void put(byte[] key, byte[] value);

  void delete(byte[] key);

  /** Returns the records of a range in the order of their keys. Close the result. */
  Cursor cursor(KeyRange range);
}
