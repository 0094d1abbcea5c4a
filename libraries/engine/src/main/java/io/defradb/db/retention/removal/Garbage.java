package io.defradb.db.retention.removal;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;

/** Records how many bytes were removed since the store was last compacted, and where. */
public final class Garbage {
  private static final byte[] BYTES = {'g'};
  private static final byte[] TOUCHED = {'t'};

  /** The ranges of a compaction that has begun, and has not freed their space yet. */
  private static final byte[] UNDERWAY = {'u'};

  private Garbage() {}

  /** Returns the count. */
  public static long bytes(LocalState local) {
    byte[] stored = local.get(Space.RETENTION, BYTES);
    return stored == null ? 0 : new ByteSource(stored).varint();
  }

  /** Records removed bytes. */
  public static void add(LocalState local, long bytes, TouchedRanges touched) {
    count(local, bytes);
    local.put(Space.RETENTION, TOUCHED, read(local, TOUCHED).addAll(touched).encode());
  }

  /** Returns the ranges to compact. Later removals are recorded for the next compaction. */
  public static TouchedRanges beginCompaction(LocalState local) {
    TouchedRanges all = read(local, UNDERWAY).addAll(read(local, TOUCHED));
    local.put(Space.RETENTION, UNDERWAY, all.encode());
    local.delete(Space.RETENTION, TOUCHED);
    return all;
  }

  /** Records that the ranges of {@link #beginCompaction} no longer have some bytes. */
  public static void endCompaction(LocalState local, long bytes) {
    count(local, -bytes);
    local.delete(Space.RETENTION, UNDERWAY);
  }

  private static void count(LocalState local, long bytes) {
    local.put(Space.RETENTION, BYTES, new ByteSink().varint(bytes(local) + bytes).toBytes());
  }

  private static TouchedRanges read(LocalState local, byte[] key) {
    byte[] stored = local.get(Space.RETENTION, key);
    return stored == null ? new TouchedRanges() : TouchedRanges.decode(stored);
  }
}
