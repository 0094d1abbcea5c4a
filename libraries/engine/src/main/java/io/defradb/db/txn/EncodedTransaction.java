package io.defradb.db.txn;

import io.defradb.db.apply.Commit;
import io.defradb.db.catalog.TransactionCatalog;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.location.BlockIndex;
import io.defradb.db.overlay.Overlay;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.WriteBatch;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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

  private final EncodedCommits commits;
  private final long[] written;

  EncodedTransaction(StoreTransaction transaction) {
    this.transaction = transaction;
    this.commits = new EncodedCommits(transaction.ownCommits().all());
    this.written = transaction.written();
  }

  StoreTransaction transaction() {
    return transaction;
  }

  long[] written() {
    return written;
  }

  int entries() {
    return commits.size();
  }

  /** Adds all changes to the batch, with sequence numbers starting at {@code firstSeq}. */
  void addTo(WriteBatch batch, long firstSeq) {
    Map<ColumnFamily, TreeMap<byte[], Overlay.Change>> writes = transaction.overlay().writes();
    putSeqs(transaction.ownCommits().all(), writes.get(ColumnFamilies.STATE), firstSeq);
    commits.addTo(batch::put, firstSeq);
    writes.forEach((columnFamily, changes) ->
        changes.forEach((key, change) -> add(batch, columnFamily, key, change)));
    TransactionCatalog catalog = transaction.ownCatalog();
    catalog
        .endRemoved(firstSeq - 1)
        .forEach((key, change) -> add(batch, ColumnFamilies.SYSTEM, key, change));
    catalog.deleteRemoved(batch);
  }

  /** Adds the blocks to the index. */
  void addTo(BlockIndex index, long firstSeq) {
    index.add(commits.index().at(firstSeq));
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
}
