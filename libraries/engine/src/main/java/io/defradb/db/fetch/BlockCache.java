package io.defradb.db.fetch;

import io.defradb.cache.GenerationalCache;
import io.defradb.heap.PeerMemory;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import org.jspecify.annotations.Nullable;

/**
 * A bounded cache of recently read commit blocks by CID, shared by all transactions. A cached block
 * need not be read, decompressed and hashed again. A removal replaces the whole cache. Blocks never
 * change, but a transaction must not see blocks that are newer than its snapshot. Holds at most 16
 * MiB, and less in a small heap. Thread-safe.
 */
public final class BlockCache {
  private static final long BYTES_MAX = PeerMemory.ofProcess().bufferBytes() / 4;
  private static final int BLOCK_BYTES_MAX = 64 << 10;

  /** Approximate heap size of an entry without the block's bytes. */
  private static final int ENTRY_BYTES = 160;

  private final GenerationalCache<Cid, Stored> blocks =
      new GenerationalCache<>(BYTES_MAX, (cid, stored) -> stored.bytes.length() + ENTRY_BYTES);

  /**
   * A cached block.
   *
   * @param seq sequence number of its log entry
   */
  record Stored(long seq, Bytes bytes) {}

  /**
   * Returns the block, or {@code null} if it is not cached or not visible.
   *
   * @param lastSeq the newest log entry that the calling transaction sees
   */
  @Nullable Bytes get(Cid cid, long lastSeq) {
    Stored stored = blocks.get(cid);
    return stored == null || stored.seq > lastSeq ? null : stored.bytes;
  }

  void put(Cid cid, Stored stored) {
    if (stored.bytes.length() <= BLOCK_BYTES_MAX) {
      blocks.put(cid, stored);
    }
  }
}
