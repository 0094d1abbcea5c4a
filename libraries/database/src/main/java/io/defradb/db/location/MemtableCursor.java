package io.defradb.db.location;

import io.defradb.db.keys.BlockLocation;
import io.defradb.storage.Cursor;

/**
 * Iterates in key order over the in-memory part of the block index, which maps CIDs to change log
 * entries, so that this part can be flushed to disk. A full {@link LocationMemtable} is stored as
 * the end marker, followed by locations sorted by digest.
 */
final class MemtableCursor implements Cursor {
  private final LocationMemtable table;
  private final int[] order;
  private int rank = -2;

  MemtableCursor(LocationMemtable table) {
    this.table = table;
    this.order = table.order();
  }

  @Override
  public boolean next() {
    if (rank < order.length) {
      rank++;
    }
    return rank < order.length;
  }

  @Override
  public byte[] key() {
    return rank < 0 ? BlockLocationIndex.END : table.digest(order[rank]);
  }

  @Override
  public byte[] value() {
    BlockLocation location =
        rank < 0 ? new BlockLocation(table.lastSeq(), 0) : table.location(order[rank]);
    return location.encode();
  }

  @Override
  public void close() {}
}
