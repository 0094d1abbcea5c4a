package io.defradb.db.log;

import io.defradb.dag.Block;
import io.defradb.multiformats.Cid;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The unit in which the log is read and removed: an entry with its blocks, or the two consecutive
 * entries that create one document. Its parts are decoded when they are first needed. The methods
 * throw CORRUPT. Not thread-safe.
 */
public interface LogRecord {
  /** Returns the number of the last entry. */
  long seq();

  /** Returns the number of the first entry. */
  long firstSeq();

  List<LogEntry> entries();

  /** Returns the blocks of all entries. Do not modify their bytes. */
  List<EncodedBlock> blocks();

  /** Returns how many blocks came with the first entry. */
  int blocksOfFirst();

  /**
   * Returns the blocks without the signatures. It is faster than {@link #blocks}, but the CIDs in
   * their links can be wrong.
   */
  List<Block> outline();

  /** Returns whether the image of the last entry follows from the blocks, and is not stored. */
  boolean impliesImage();

  /** Returns the image of the last entry, if {@link #impliesImage}. */
  Optional<LogImage> impliedImage();

  /** Estimates the stored bytes. The estimate hardly changes when the record changes its frame. */
  int storedBytes();

  /** Returns false for an entry that has no commit, or names an earlier commit again. */
  default boolean hasBlocks() {
    return firstSeq() < seq() || blocksOfFirst() > 0;
  }

  default List<Cid> cids() {
    return blocks().stream().map(EncodedBlock::cid).toList();
  }

  /** Returns a block, or {@code null} if this record lacks it. */
  default @Nullable EncodedBlock block(Cid cid) {
    for (EncodedBlock block : blocks()) {
      if (block.cid().digest().equals(cid.digest())) {
        return block;
      }
    }
    return null;
  }

  /** Returns the entry that a block came with, or {@code null} if this record lacks the block. */
  default @Nullable LogEntry entryOf(Cid cid) {
    for (LogEntry entry : entries()) {
      if (cid.equals(entry.cid())) {
        return hasBlocks() ? entry : null;
      }
    }
    EncodedBlock block = block(cid);
    return block == null
        ? null
        : entries().get(blocks().indexOf(block) < blocksOfFirst() ? 0 : entries().size() - 1);
  }
}
