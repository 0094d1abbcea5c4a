package io.defradb.db.location;

import io.defradb.db.keys.BlockLocation;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.LogKeys;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a key-value store snapshot so that lookups in the block index (CID to storage location)
 * also find recent entries that are not yet flushed to disk. Older ones are in the column family
 * {@code cid}. That column family supports look-ups but no cursors.
 */
final class LocatedSnapshot implements Snapshot, LocationMemtable.Visibility {
  private final BlockLocationIndex locations;
  private final int loads;
  private final Snapshot snapshot;
  private final long lastSeq;
  private final long displacements;
  private @Nullable LocationMemtable recovered;

  /**
   * Creates a snapshot.
   *
   * @param loads of {@code locations}, counted before {@code snapshot} was taken
   * @param displacements of {@code locations}, also counted before
   * @param lastSeq the newest log entry that {@code snapshot} certainly shows
   */
  LocatedSnapshot(
      BlockLocationIndex locations,
      int loads,
      long displacements,
      Snapshot snapshot,
      long lastSeq) {
    this.displacements = displacements;
    this.locations = locations;
    this.loads = loads;
    this.snapshot = snapshot;
    this.lastSeq = lastSeq;
  }

  @Override
  public byte @Nullable [] get(ColumnFamily columnFamily, byte[] key) {
    return columnFamily.id() == ColumnFamilies.CID.id()
        ? location(key)
        : snapshot.get(columnFamily, key);
  }

  private byte @Nullable [] location(byte[] digest) {
    BlockLocation inMemory = locations.inMemory(digest, this);
    if (inMemory != null) {
      return inMemory.encode();
    }
    byte[] location = snapshot.get(ColumnFamilies.CID, digest);
    if (location != null || locations.loads() == loads) {
      return location;
    }
    for (BlockLocation loadedSince : BlockLocation.decodeAll(locations.loaded(digest))) {
      if (shows(loadedSince.seq(), false)) {
        return loadedSince.encode();
      }
    }
    BlockLocation displaced =
        locations.hasDisplaced(snapshot, displacements) ? recovered().find(digest, this) : null;
    return displaced == null ? null : displaced.encode();
  }

  /** Reads the locations that were in memory when the snapshot was taken from its log, once. */
  private synchronized LocationMemtable recovered() {
    if (recovered == null) {
      var table = new LocationMemtable();
      BlockLocationIndex.readUnfiled(
          snapshot,
          (seq, pack) -> {
            for (int i = 0; i < pack.size(); i++) {
              table.add(BlockLocation.key(pack.cid(i)), new BlockLocation(seq, i));
            }
          });
      recovered = table;
    }
    return recovered;
  }

  @Override
  public boolean shows(long seq, boolean isRemoved) {
    return (seq <= lastSeq && !isRemoved)
        || snapshot.get(LogKeys.ENTRIES, LogKeys.seq(seq)) != null;
  }

  @Override
  public Cursor cursor(ColumnFamily columnFamily, KeyRange range, boolean isReverse) {
    return snapshot.cursor(columnFamily, range, isReverse);
  }

  @Override
  public void close() {
    snapshot.close();
  }
}
