package io.defradb.db.verify;

import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.db.location.BlockFinder;
import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.Frame;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogRecord;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads applied blocks from a snapshot and checks their CIDs, without the cache of the database.
 * For one thread.
 */
public final class StoredBlocks {
  private final BlockFinder finder;
  private final LongConsumer onRead;
  private @Nullable LogRecord last;

  StoredBlocks(BlockFinder finder, LongConsumer onRead) {
    this.finder = finder;
    this.onRead = onRead;
  }

  /** Decodes a value of the log. Throws CORRUPT unless it has the commits that its entries name. */
  public static Frame decode(long key, byte[] value) {
    Frame frame = Frame.decode(key, value);
    for (LogRecord record : frame.records()) {
      List<Cid> cids = record.cids();
      for (LogEntry entry : record.entries()) {
        if (!cids.isEmpty() && entry.cid() != null && !cids.contains(entry.cid())) {
          throw new DefraException(
              ErrorCode.CORRUPT, "a block does not match its CID", "CID", entry.cid());
        }
      }
    }
    return frame;
  }

  /** Searches a record first, which saves the look-ups of its blocks. */
  void prefer(@Nullable LogRecord record) {
    last = record;
  }

  /** Returns the bytes of a block, or {@code null} if it cannot be found. */
  public byte @Nullable [] raw(Cid cid) {
    EncodedBlock block = find(cid);
    return block == null ? null : block.bytes();
  }

  private @Nullable EncodedBlock find(Cid cid) {
    EncodedBlock block = last == null ? null : last.block(cid);
    if (block != null) {
      return block;
    }
    LogRecord record = finder.record(cid);
    if (record == null) {
      return null;
    }
    onRead.accept(record.storedBytes());
    last = record;
    return record.block(cid);
  }

  /** Returns a commit or a field's block. Throws BLOCK_NOT_FOUND. */
  Block require(Cid cid) {
    EncodedBlock block = find(cid);
    if (block == null) {
      throw new DefraException(ErrorCode.BLOCK_NOT_FOUND, "a block is missing", "CID", cid);
    }
    return block.commit() == null ? BlockCodec.read(block.bytes()) : block.commit();
  }
}
