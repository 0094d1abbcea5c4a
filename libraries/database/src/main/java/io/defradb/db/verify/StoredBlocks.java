package io.defradb.db.verify;

import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.db.keys.BlockLocation;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.CommitPack;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogKeys;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import io.defradb.storage.Snapshot;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads applied blocks from a snapshot and checks their CIDs, without the cache of the database.
 * For one thread.
 */
public final class StoredBlocks {
  private final Snapshot snapshot;
  private final LongConsumer onRead;
  private long lastSeq;
  private @Nullable CommitPack last;

  StoredBlocks(Snapshot snapshot, LongConsumer onRead) {
    this.snapshot = snapshot;
    this.onRead = onRead;
  }

  /** Decodes a value of the log. Throws CORRUPT unless it has the commits that its entries name. */
  public static CommitPack decode(long seq, byte[] value) {
    CommitPack pack = CommitPack.decode(value);
    List<Cid> cids = pack.cids();
    for (LogEntry entry : CommitPack.entries(seq, value)) {
      if (!cids.isEmpty() && entry.cid() != null && !cids.contains(entry.cid())) {
        throw new DefraException(
            ErrorCode.CORRUPT, "a block does not match its CID", "CID", entry.cid());
      }
    }
    return pack;
  }

  /** Returns the newest location of a block, if it has one. */
  @Nullable BlockLocation location(Cid cid) {
    byte[] stored = snapshot.get(ColumnFamilies.CID, BlockLocation.key(cid));
    return stored == null ? null : BlockLocation.decode(stored);
  }

  /** Returns the bytes of a block, or {@code null} if they are not at its location. */
  public byte @Nullable [] raw(Cid cid) {
    BlockLocation location = location(cid);
    if (location == null) {
      return null;
    }
    if (last == null || location.seq() != lastSeq) {
      byte[] value = snapshot.get(LogKeys.ENTRIES, LogKeys.seq(location.seq()));
      if (value == null) {
        return null;
      }
      onRead.accept(value.length);
      last = CommitPack.decode(value);
      lastSeq = location.seq();
    }
    return last.holds(location.place(), cid) ? last.block(location.place()) : null;
  }

  /** Returns a commit or a field's block. Throws BLOCK_NOT_FOUND. */
  Block require(Cid cid) {
    byte[] raw = raw(cid);
    if (raw == null) {
      throw new DefraException(ErrorCode.BLOCK_NOT_FOUND, "a block is missing", "CID", cid);
    }
    return BlockCodec.read(raw);
  }
}
