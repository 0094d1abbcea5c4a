package io.defradb.db.txn;

import io.defradb.db.apply.Commit;
import io.defradb.db.catalog.TransactionCatalog;
import io.defradb.db.keys.BlockLocation;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.location.BlockLocationIndex;
import io.defradb.db.log.CommitPack;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogKeys;
import io.defradb.db.overlay.Overlay;
import io.defradb.multiformats.Cid;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that is ready for group commit: its writes and change log entries are serialized
 * and lack only their sequence numbers. Encoding runs on the transaction's own thread.
 */
final class EncodedTransaction {
  /** Column families whose keys take part in the conflict check. */
  static final List<ColumnFamily> CHECKED =
      List.of(
          ColumnFamilies.STATE, ColumnFamilies.SYSTEM, ColumnFamilies.INDEX, ColumnFamilies.LOCAL);

  private final StoreTransaction transaction;

  /** One encoded pack per commit; {@code null} if the next commit's pack covers this one, too. */
  private final List<byte @Nullable []> packs = new ArrayList<>();

  private final long[] written;

  EncodedTransaction(StoreTransaction transaction) {
    this.transaction = transaction;
    List<Commit> commits = transaction.ownCommits().all();
    for (int i = 0; i < commits.size(); i++) {
      packs.add(commits.get(i).isCoveredByNext() ? null : pack(commits, i));
    }

    this.written = transaction.overlay().written(CHECKED);
  }

  /** Encodes the commit at {@code last}, together with the preceding one if it covers that. */
  static byte[] pack(List<Commit> commits, int last) {
    int first = last > 0 && commits.get(last - 1).isCoveredByNext() ? last - 1 : last;
    List<LogEntry> entries = new ArrayList<>();
    List<Cid> cids = new ArrayList<>();
    List<byte[]> blocks = new ArrayList<>();
    for (int i = first; i <= last; i++) {
      entries.add(located(commits.get(i).entry(), i, commits.size()));
      for (Commit.Encoded block : commits.get(i).blocks()) {
        cids.add(block.cid());
        blocks.add(block.bytes());
      }
    }
    return CommitPack.encode(entries, commits.get(first).blocks().size(), cids, blocks);
  }

  StoreTransaction transaction() {
    return transaction;
  }

  long[] written() {
    return written;
  }

  int entries() {
    return packs.size();
  }

  /** Adds all changes to the batch, with sequence numbers starting at {@code firstSeq}. */
  void addTo(WriteBatch batch, long firstSeq) {
    List<Commit> commits = transaction.ownCommits().all();
    Map<ColumnFamily, TreeMap<byte[], Overlay.Change>> writes = transaction.overlay().writes();
    putSeqs(commits, writes.get(ColumnFamilies.STATE), firstSeq);
    for (int i = 0; i < commits.size(); i++) {
      Commit commit = commits.get(i);
      byte[] key = LogKeys.seq(firstSeq + i);
      byte[] pack = packs.get(i);
      if (pack != null) {
        batch.put(LogKeys.ENTRIES, key, pack);
      }
      byte[] image = commit.image();
      if (image != null) {
        batch.put(LogKeys.IMAGES, key, image);
      }
    }
    writes.forEach(
        (columnFamily, changes) ->
            changes.forEach((key, change) -> add(batch, columnFamily, key, change)));
    TransactionCatalog catalog = transaction.ownCatalog();
    catalog
        .endRemoved(firstSeq - 1)
        .forEach((key, change) -> add(batch, ColumnFamilies.SYSTEM, key, change));
    catalog.deleteRemoved(batch);
  }

  int blocks() {
    int blocks = 0;
    for (Commit commit : transaction.ownCommits().all()) {
      blocks += commit.blocks().size();
    }
    return blocks;
  }

  /** Adds the locations of the blocks. */
  void addTo(BlockLocationIndex locations, long firstSeq) {
    forEachLocation(transaction.ownCommits().all(), firstSeq, locations::add);
  }

  /**
   * Calls {@code action} with the location of each block.
   *
   * @param firstSeq sequence number of the first commit
   */
  static void forEachLocation(
      List<Commit> commits, long firstSeq, BiConsumer<Cid, BlockLocation> action) {
    int before = 0;
    for (int i = 0; i < commits.size(); i++) {
      List<Commit.Encoded> blocks = commits.get(i).blocks();
      boolean isCovered = commits.get(i).isCoveredByNext();
      long seq = firstSeq + i + (isCovered ? 1 : 0);
      for (int block = 0; block < blocks.size(); block++) {
        Cid cid = blocks.get(block).cid();
        action.accept(cid, new BlockLocation(seq, before + block));
      }
      before = isCovered ? blocks.size() : 0;
    }
  }

  /** Writes the sequence number of each document's last commit into its record. */
  static void putSeqs(
      List<Commit> commits, @Nullable TreeMap<byte[], Overlay.Change> states, long firstSeq) {
    for (int i = 0; states != null && i < commits.size(); i++) {
      byte[] key = commits.get(i).stateKey();
      Overlay.Change change = key == null ? null : states.get(key);
      byte[] record = change == null ? null : change.value();
      if (record != null) {
        DocumentRecord.putSeq(record, firstSeq + i);
      }
    }
  }

  private static void add(
      WriteBatch batch, ColumnFamily columnFamily, byte[] key, Overlay.Change change) {
    byte[] value = change.value();
    if (value == null) {
      batch.delete(columnFamily, key);
    } else {
      batch.put(columnFamily, key, value);
    }
  }

  /**
   * Returns the entry with its position in the transaction. Its sequence number stays 0, because it
   * is stored in the key and not in the value.
   */
  private static LogEntry located(LogEntry entry, int index, int size) {
    return new LogEntry(
        0,
        index,
        size,
        entry.kind(),
        entry.op(),
        entry.cid(),
        entry.docId(),
        entry.schemaVersionId(),
        entry.fields(),
        entry.height(),
        entry.heads(),
        entry.time(),
        entry.origin(),
        entry.signer(),
        entry.isDeleted(),
        entry.isWaitingForKey(),
        entry.conflicts(),
        entry.user());
  }
}
