package io.defradb.db.retention;

import io.defradb.db.EntryCollections;
import io.defradb.db.Transaction;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogKeys;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.LogRecord;
import io.defradb.db.retention.marker.MarkerIndex;
import io.defradb.db.retention.removal.Footprint;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.Snapshot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Measures collections by reading their entries and the log. */
record StorageScan(RetentionContext context, Transaction transaction, Snapshot snapshot) {
  /** Returns the usage of collections, in their order. */
  List<StorageReport.Usage> measure(List<CollectionVersion> collections) {
    Map<String, Long> history = new HashMap<>();
    scanLog(0, (id, footprint) -> history.merge(id, footprint.history(), Long::sum));
    List<StorageReport.Usage> all = new ArrayList<>();
    for (CollectionVersion collection : collections) {
      int shortId = transaction.catalog().shortId(collection.collectionId());
      Sum state = sum(ColumnFamilies.STATE, DocumentKey.range(shortId));
      Sum markers = sum(ColumnFamilies.INDEX, MarkerIndex.all(shortId));
      // The order of an index has about the size of its entries.
      long indexBytes =
          2 * (sum(ColumnFamilies.INDEX, DocumentKey.range(shortId)).bytes - markers.bytes);
      all.add(
          new StorageReport.Usage(
              collection.name(),
              state.entries,
              state.bytes + state.entries * Footprint.ENTRY_BYTES,
              history.getOrDefault(collection.collectionId(), 0L),
              indexBytes,
              markers.bytes));
    }
    return all;
  }

  private record Sum(long entries, long bytes) {}

  /**
   * Adds the entries of a range. A table stores only the part of a key that differs from the key
   * before it.
   */
  private Sum sum(ColumnFamily column, KeyRange range) {
    long entries = 0;
    long bytes = 0;
    byte[] last = new byte[0];
    try (Cursor cursor = snapshot.cursor(column, range, false)) {
      for (; cursor.next(); entries++) {
        context.check().run();
        byte[] key = cursor.key();
        bytes += Long.BYTES + key.length - Arrays.mismatch(last, key) + cursor.value().length;
        last = key;
      }
    }
    return new Sum(entries, bytes);
  }

  /**
   * Passes the footprint of each later log record to {@code visitor}, with the ID of its
   * collection.
   */
  void scanLog(long afterSeq, BiConsumer<String, Footprint> visitor) {
    try (LogReader.Records records = transaction.log().records(afterSeq);
        Cursor images =
            snapshot.cursor(LogKeys.IMAGES, new KeyRange(LogKeys.seq(afterSeq + 1), null), false)) {
      long imageSeq = 0;
      for (LogRecord record = records.next(); record != null; record = records.next()) {
        context.check().run();
        long seq = record.seq();
        while (imageSeq < seq) {
          imageSeq = images.next() ? LogKeys.seq(images.key()) : Long.MAX_VALUE;
        }
        List<LogEntry> entries = record.entries();
        Footprint footprint = Footprint.of(record, imageSeq == seq ? images.value() : null);
        EntryCollections.of(transaction.catalog(), transaction.commits(), entries.getFirst())
            .filter(id -> entries.getFirst().kind() != LogEntry.Kind.SCHEMA)
            .ifPresent(id -> visitor.accept(id, footprint));
      }
    }
  }
}
