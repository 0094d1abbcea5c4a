package io.defradb.engine;

import io.defradb.dag.BlockCodec;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.local.Space;
import io.defradb.db.merge.PendingCommitStore;
import io.defradb.db.retention.marker.StoredMarker;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.DigestMask;
import io.defradb.storage.WriteBatch;

/**
 * Translates stored entries for a store that hides its digests with another key. A repaired store
 * derives that key from the current master key, which a rotation may have replaced.
 */
record MaskChange(DigestMask from, DigestMask to) {
  /** Adds an entry to a batch of the other store. */
  void put(WriteBatch batch, ColumnFamily column, byte[] key, byte[] value) {
    if (column.equals(ColumnFamilies.PENDING)) {
      batch.put(column, to.key(BlockCodec.cid(value)), value);
    } else if (column.equals(ColumnFamilies.LOCAL) && Space.MERGE_WANT.range().contains(key)) {
      batch.put(column, PendingCommitStore.storedKey(key, value, to), value);
    } else if (column.equals(ColumnFamilies.INDEX)) {
      var marker = new StoredMarker(key, value).masked(from, to);
      batch.put(column, marker.key(), marker.value());
    } else {
      batch.put(column, key, value);
    }
  }
}
