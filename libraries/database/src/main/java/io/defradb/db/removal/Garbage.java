package io.defradb.db.removal;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;

/** Counts the bytes that were removed since the store was last compacted. */
public final class Garbage {
  private static final byte[] KEY = {'g'};

  private Garbage() {}

  /** Returns the count. */
  public static long bytes(LocalState local) {
    byte[] stored = local.get(Space.RETENTION, KEY);
    return stored == null ? 0 : new ByteSource(stored).varint();
  }

  /** Adds to the count; {@code bytes} is negative after a compaction. */
  public static void add(LocalState local, long bytes) {
    local.put(Space.RETENTION, KEY, new ByteSink().varint(bytes(local) + bytes).toBytes());
  }
}
