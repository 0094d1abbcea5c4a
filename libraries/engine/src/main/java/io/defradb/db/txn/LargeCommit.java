package io.defradb.db.txn;

import io.defradb.db.catalog.TransactionCatalog;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.location.BlockIndex;
import io.defradb.db.location.SpilledBlock;
import io.defradb.db.log.LogKeys;
import io.defradb.db.overlay.MapChanges;
import io.defradb.db.overlay.Overlay;
import io.defradb.db.overlay.SpilledWrites;
import io.defradb.storage.BulkWrite;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.KeyRange;
import io.defradb.storage.SortedChanges;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Commits a transaction that was too large for memory by copying its writes from temporary disk
 * storage into a bulk write of the key-value store. It replaces the provisional change log sequence
 * numbers with final ones. It writes the {@linkplain SequenceRenumbering fixed} commits first,
 * while other transactions can commit, then the rest. Not thread-safe.
 */
final class LargeCommit {
  private static final long NO_NUMBER = -1;

  private final TransactionCatalog catalog;
  private final SpilledWrites spilled;
  private final BlockIndex blockIndex;
  private final List<SpilledBlock> movableBlocks = new ArrayList<>();
  private final long count;
  private final int movable;
  private final long[] written;
  private final Map<ColumnFamily, TreeMap<byte[], Overlay.Change>> rest = new HashMap<>();

  /** Prepares the final write of a transaction whose writes have all been spilled to disk. */
  LargeCommit(StoreTransaction transaction, BlockIndex blockIndex) {
    this.blockIndex = blockIndex;
    this.catalog = transaction.ownCatalog();
    this.spilled = Objects.requireNonNull(transaction.overlay().spilled());
    this.count = transaction.spilledCommits().count();
    this.movable = transaction.spilledCommits().movable();
    this.written = transaction.written();
  }

  /** Returns the number of log entries. */
  long entries() {
    return count;
  }

  /**
   * Returns how many sequence numbers may remain unused between the log's end and the first fixed
   * commit.
   */
  int gapMax() {
    return movable;
  }

  /** Returns the fingerprints of the written keys. */
  long[] written() {
    return written;
  }

  /** Adds all changes except those that belong to movable commits. */
  void addFixed(BulkWrite write, long fixedFrom) {
    var numbering = new SequenceRenumbering(fixedFrom, fixedFrom, count - movable, movable);
    for (ColumnFamily columnFamily : spilled.columns()) {
      try (SortedChanges changes = spilled.changes(columnFamily, KeyRange.ALL)) {
        if (columnFamily.equals(ColumnFamilies.BLOCK_INDEX)) {
          indexFixed(changes, numbering);
        } else {
          write.add(columnFamily, new FixedChanges(columnFamily, changes, numbering));
        }
      }
    }
  }

  private void indexFixed(SortedChanges blocks, SequenceRenumbering numbering) {
    while (blocks.next()) {
      SpilledBlock block = SpilledBlock.decode(Objects.requireNonNull(blocks.value()));
      if (block.seq() < LogKeys.PROVISIONAL + numbering.fixed()) {
        blockIndex.add(block.cid(), numbering.real(block.seq()));
      } else {
        movableBlocks.add(block);
      }
    }
  }

  /**
   * Adds the remaining changes.
   *
   * @param first the next sequence number of the log
   */
  void addRest(BulkWrite write, long first, long fixedFrom) {
    write.add(ColumnFamilies.SYSTEM, new MapChanges(catalog.endRemoved(first - 1)));
    var numbering = new SequenceRenumbering(first, fixedFrom, count - movable, movable);
    movableBlocks.forEach(block -> blockIndex.add(block.cid(), numbering.real(block.seq())));
    rest.forEach((columnFamily, changes) -> {
      var numbered = new TreeMap<byte[], Overlay.Change>(Arrays::compareUnsigned);
      changes.forEach((key, change) -> {
        byte[] value = Objects.requireNonNull(change.value());
        long number = numbering.real(number(columnFamily, key, value));
        numbered.put(
            numberedKey(columnFamily, key, number),
            new Overlay.Change(numberedValue(columnFamily, value, number)));
      });
      write.add(columnFamily, new MapChanges(numbered));
    });
  }

  /** Returns the provisional sequence number in a change's key or value, or {@code NO_NUMBER}. */
  private static long number(ColumnFamily columnFamily, byte[] key, byte @Nullable [] value) {
    if (value == null) {
      return NO_NUMBER;
    }
    if (isLog(columnFamily)) {
      return LogKeys.seq(key);
    }
    boolean isRecord = columnFamily.equals(ColumnFamilies.STATE);
    return isRecord && DocumentRecord.seq(value) >= LogKeys.PROVISIONAL
        ? DocumentRecord.seq(value)
        : NO_NUMBER;
  }

  private static boolean isLog(ColumnFamily columnFamily) {
    return columnFamily.equals(LogKeys.ENTRIES) || columnFamily.equals(LogKeys.IMAGES);
  }

  private static byte[] numberedKey(ColumnFamily columnFamily, byte[] key, long number) {
    return isLog(columnFamily) ? LogKeys.seq(number) : key;
  }

  /** Returns the value with the sequence number; may modify {@code value}. */
  private static byte[] numberedValue(ColumnFamily columnFamily, byte[] value, long number) {
    if (columnFamily.equals(ColumnFamilies.STATE)) {
      DocumentRecord.putSeq(value, number);
    }
    return value;
  }

  /** Skips the changes of movable commits and stores them in {@code rest}. */
  private final class FixedChanges implements SortedChanges {
    private final ColumnFamily columnFamily;
    private final SortedChanges changes;
    private final SequenceRenumbering numbering;
    private byte[] key = new byte[0];
    private byte @Nullable [] value;

    FixedChanges(ColumnFamily columnFamily, SortedChanges changes, SequenceRenumbering numbering) {
      this.columnFamily = columnFamily;
      this.changes = changes;
      this.numbering = numbering;
    }

    @Override
    public boolean next() {
      while (changes.next()) {
        key = changes.key();
        value = changes.value();
        long number = number(columnFamily, key, value);
        if (number == NO_NUMBER || value == null) {
          return true;
        }
        if (number < LogKeys.PROVISIONAL + numbering.fixed()) {
          long real = numbering.real(number);
          key = numberedKey(columnFamily, key, real);
          value = numberedValue(columnFamily, value, real);
          return true;
        }
        rest.computeIfAbsent(columnFamily, _ -> new TreeMap<>(Arrays::compareUnsigned))
            .put(key, new Overlay.Change(value));
      }
      return false;
    }

    @Override
    public byte[] key() {
      return key;
    }

    @Override
    public byte @Nullable [] value() {
      return value;
    }

    @Override
    public void close() {
      changes.close();
    }
  }
}
