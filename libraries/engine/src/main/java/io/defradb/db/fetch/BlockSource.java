package io.defradb.db.fetch;

import io.defradb.cache.LruMap;
import io.defradb.db.apply.CommitList;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.location.BlockFinder;
import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.LogKeys;
import io.defradb.db.log.LogRecord;
import io.defradb.db.overlay.Overlay;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.HashMap;
import java.util.List;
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

  /** The size beyond which the cached blocks make room for those of the next entry. */
  private static final int BYTES_MAX = 512 << 10;

  private final Overlay overlay;
  private final BlockFinder finder;
  private final CommitList own;
  private final BlockCache shared;
  private final long lastSeq;
  private final Map<Cid, BlockCache.Stored> near = new LruMap<>(BLOCKS_MAX);
  private long nearBytes;

  /** Blocks that are read once, and would only displace others from the shared cache. */
  private final Map<Cid, EncodedBlock> prefetched = new HashMap<>();

  /**
   * Creates the source of one transaction.
   *
   * @param lastSeq the newest log entry that {@code overlay} certainly shows
   */
  BlockSource(
      Overlay overlay, BlockFinder finder, CommitList own, BlockCache shared, long lastSeq) {
    this.overlay = overlay;
    this.finder = finder;
    this.own = own;
    this.shared = shared;
    this.lastSeq = lastSeq;
  }

  /** Reads the blocks of a log entry, which replace those of the previous call. */
  void prefetch(long seq) {
    prefetched.clear();
    for (EncodedBlock block : finder.log().record(seq).map(LogRecord::blocks).orElse(List.of())) {
      prefetched.put(block.cid(), block);
    }
  }

  @Nullable EncodedBlock prefetched(Cid cid) {
    return prefetched.get(cid);
  }

  @Nullable Bytes raw(Cid cid) {
    EncodedBlock block = prefetched(cid);
    Bytes known = block == null ? shared.get(cid, lastSeq) : Bytes.wrap(block.bytes());
    if (known != null) {
      return known;
    }
    BlockCache.Stored stored = near.get(cid);
    if (stored == null) {
      byte[] uncommitted = own.block(cid);
      if (uncommitted != null) {
        return Bytes.wrap(uncommitted);
      }
      stored = stored(cid);
    }
    if (stored == null) {
      byte[] kept =
          overlay.getUntracked(ColumnFamilies.PENDING, overlay.snapshot().mask().key(cid));
      return kept == null ? null : Bytes.wrap(kept);
    }
    if (stored.seq() < LogKeys.PROVISIONAL) {
      shared.put(cid, stored);
    }
    return stored.bytes();
  }

  private BlockCache.@Nullable Stored stored(Cid cid) {
    LogRecord record = finder.anyRecord(cid);
    EncodedBlock found = record == null ? null : record.block(cid);
    if (record == null || found == null) {
      return null;
    }
    if (record.blocks().size() <= BLOCKS_MAX) {
      if (nearBytes > BYTES_MAX) {
        near.clear();
        nearBytes = 0;
      }
      for (EncodedBlock block : record.blocks()) {
        nearBytes += block.bytes().length;
        near.put(block.cid(), new BlockCache.Stored(record.seq(), Bytes.wrap(block.bytes())));
      }
    }
    return new BlockCache.Stored(record.seq(), Bytes.wrap(found.bytes()));
  }
}
