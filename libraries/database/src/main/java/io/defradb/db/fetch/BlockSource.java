package io.defradb.db.fetch;

import io.defradb.cache.LruMap;
import io.defradb.db.apply.CommitList;
import io.defradb.db.keys.BlockLocation;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.CommitPack;
import io.defradb.db.log.LogKeys;
import io.defradb.db.log.LogReader;
import io.defradb.db.overlay.Overlay;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Loads blocks by CID for one transaction: from its uncommitted writes, from the store, or from
 * received blocks that are not merged yet. Blocks of one log entry are usually read together, so
 * the last {@value #BLOCKS_MAX} are cached here. Requested blocks are also cached for other
 * transactions. Not thread-safe.
 */
final class BlockSource {
  private static final int BLOCKS_MAX = 1024;

  private final Overlay overlay;
  private final CommitList own;
  private final BlockCache shared;
  private final long lastSeq;
  private final Map<Cid, BlockCache.Stored> near = new LruMap<>(BLOCKS_MAX);

  /** Blocks that are read once, and would only displace others from the shared cache. */
  private final Map<Cid, Bytes> prefetched = new HashMap<>();

  /**
   * Creates the source of one transaction.
   *
   * @param lastSeq the newest log entry that {@code overlay} certainly shows
   */
  BlockSource(Overlay overlay, CommitList own, BlockCache shared, long lastSeq) {
    this.overlay = overlay;
    this.own = own;
    this.shared = shared;
    this.lastSeq = lastSeq;
  }

  /** Reads the blocks of a log entry, which replace those of the previous call. */
  void prefetch(long seq) {
    prefetched.clear();
    CommitPack pack = new LogReader(overlay.snapshot()).pack(seq).orElse(null);
    for (int i = 0; pack != null && i < pack.size(); i++) {
      prefetched.put(pack.cid(i), Bytes.wrap(pack.block(i)));
    }
  }

  @Nullable Bytes raw(Cid cid) {
    Bytes known = prefetched.get(cid);
    if (known == null) {
      known = shared.get(cid, lastSeq);
    }
    if (known != null) {
      return known;
    }
    BlockCache.Stored stored = near.get(cid);
    if (stored == null) {
      byte[] pointer = overlay.getUntracked(ColumnFamilies.CID, BlockLocation.key(cid));
      if (pointer == null) {
        byte[] kept = overlay.getUntracked(ColumnFamilies.PENDING, BlockLocation.key(cid));
        byte[] found = kept == null ? own.block(cid) : kept;
        return found == null ? null : Bytes.wrap(found);
      }
      stored = stored(cid, BlockLocation.decode(pointer));
      if (stored == null) {
        return null;
      }
    }
    if (stored.seq() < LogKeys.PROVISIONAL) {
      shared.put(cid, stored);
    }
    return stored.bytes();
  }

  private BlockCache.@Nullable Stored stored(Cid cid, BlockLocation location) {
    byte[] entry = overlay.getUntracked(LogKeys.ENTRIES, LogKeys.seq(location.seq()));
    if (entry == null) {
      return null;
    }
    CommitPack pack = CommitPack.decode(entry);
    if (!pack.holds(location.place(), cid)) {
      throw new DefraException(ErrorCode.CORRUPT, "a stored block is damaged", "CID", cid);
    }
    if (pack.size() <= BLOCKS_MAX) {
      for (int i = 0; i < pack.size(); i++) {
        near.put(pack.cid(i), stored(pack, i, location.seq()));
      }
    }
    return stored(pack, location.place(), location.seq());
  }

  private static BlockCache.Stored stored(CommitPack pack, int index, long seq) {
    return new BlockCache.Stored(seq, Bytes.wrap(pack.block(index)));
  }
}
