package io.defradb.db.location;

import io.defradb.db.keys.BlockLocation;
import io.defradb.storage.Cursor;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Iterates in key order over the in-memory part of the block index, which maps CIDs to change log
 * entries, so that this part can be flushed to disk. A full {@link LocationMemtable} is stored as
 * the end marker, followed by locations sorted by digest.
 */
final class MemtableCursor implements Cursor {
  private final LocationMemtable table;
  private final int[] order;
  private final Function<byte[], byte @Nullable []> stored;
  private int rank = -1;
  private byte[] key = BlockLocationIndex.END;
  private byte[] value;

  /**
   * Creates a cursor. {@code stored} returns the locations that a block has in the column family.
   */
  MemtableCursor(LocationMemtable table, Function<byte[], byte @Nullable []> stored) {
    this.table = table;
    this.order = table.order();
    this.stored = stored;
    this.value = new BlockLocation(table.lastSeq(), 0).encode();
  }

  @Override
  public boolean next() {
    if (rank < 0) {
      rank = 0;
      return true;
    }
    if (rank == order.length) {
      return false;
    }
    key = table.digest(order[rank]);
    List<BlockLocation> locations = BlockLocation.decodeAll(stored.apply(key));
    do {
      locations.add(table.location(order[rank++]));
    } while (rank < order.length && table.isAt(order[rank], key, 0));
    value = locations.size() == 1 ? locations.get(0).encode() : BlockLocation.encode(locations);
    return true;
  }

  @Override
  public byte[] key() {
    return key;
  }

  @Override
  public byte[] value() {
    return value;
  }

  @Override
  public void close() {}
}
