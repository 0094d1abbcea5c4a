package io.defradb.engine;

import io.defradb.dag.BlockCodec;
import io.defradb.db.LocalState.Space;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.merge.PendingCommitStore;
import io.defradb.db.retention.marker.StoredMarker;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.DigestMask;
import io.defradb.storage.WriteBatch;
import java.nio.ByteBuffer;

/**
 * Translates stored entries for a store that hides its digests with another key. A repaired store
 * derives that key from the current master key, which a rotation may have replaced.
 */
record MaskChange(DigestMask from, DigestMask to) {
  /** Adds an entry to a batch of the other store. */
  void put(WriteBatch batch, ColumnFamily column, byte[] key, byte[] value) {
    if (column.equals(ColumnFamilies.PENDING)) {
      batch.put(column, to.key(BlockCodec.cid(value)), value);
    } else if (column.equals(ColumnFamilies.LOCAL) && key[0] == Space.MERGE_WANT.number()) {
      byte[] rest = PendingCommitStore.keyOf(key[1], value, to);
      batch.put(column, ByteBuffer.allocate(1 + rest.length).put(key[0]).put(rest).array(), value);
    } else if (column.equals(ColumnFamilies.INDEX)) {
      var marker = new StoredMarker(key, value).masked(from, to);
      batch.put(column, marker.key(), marker.value());
    } else {
      batch.put(column, key, value);
    }
  }
}
