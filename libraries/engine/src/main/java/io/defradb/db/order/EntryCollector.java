package io.defradb.db.order;

import io.defradb.db.Catalog;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogImage;
import io.defradb.db.log.LogReader;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.Cursor;
import io.defradb.storage.Snapshot;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Collects the entries of several orders from one snapshot, with one read of the documents or of
 * the log. Not thread-safe.
 */
final class EntryCollector {
  /** The approximate memory of a key in a set. */
  private static final int KEY_BYTES = 96;

  private final Snapshot snapshot;
  private final List<OrderUpdate<OrderDefinition>> updates;
  private final int bufferBytes;
  private final Runnable check;
  private final Set<Bytes> buffered = new HashSet<>();
  private long bytes;

  EntryCollector(
      Snapshot snapshot,
      List<OrderUpdate<OrderDefinition>> updates,
      int bufferBytes,
      Runnable check) {
    this.snapshot = snapshot;
    this.updates = updates;
    this.bufferBytes = bufferBytes;
    this.check = check;
  }

  /** Adds all documents of the collection to which the orders belong. */
  void addDocuments(int collection) {
    try (Cursor documents = snapshot.scan(ColumnFamilies.STATE, DocumentKey.range(collection))) {
      while (documents.next()) {
        add(updates, documents.key(), documents.value(), null);
      }
    }
  }

  /**
   * Adds the changes after a log entry. Returns false if the log no longer has all that they need.
   */
  boolean addChanges(long since, Catalog catalog) {
    Map<Integer, List<OrderUpdate<OrderDefinition>>> byCollection =
        updates.stream().collect(Collectors.groupingBy(it -> it.definition().collection()));
    var log = new LogReader(snapshot);

    try (LogReader.Entries entries = log.after(since);
        LogReader.Images images = log.images()) {
      for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
        check.run();

        for (List<OrderUpdate<OrderDefinition>> orders : byCollection.values()) {
          byte[] key = orders.getFirst().definition().changedKey(entry, catalog);
          if (key != null
              && buffered.add(Bytes.wrap(key))
              && !addChange(orders, key, entry, images)) {
            return false;
          }
        }
      }
    }
    return true;
  }

  private boolean addChange(
      List<OrderUpdate<OrderDefinition>> orders,
      byte[] key,
      LogEntry entry,
      LogReader.Images images) {
    byte[] record = snapshot.get(ColumnFamilies.STATE, key);
    if (record == null) {
      // The commit of an unknown version can belong to another collection. A removal would put its
      // DocID and values into these orders, which its erasure does not reach.
      return true;
    }
    Map<String, Bytes> before = null;
    if (entry.op() != LogEntry.Op.CREATE) {
      Optional<LogImage> image = images.find(entry.seq());
      if (image.isEmpty()) {
        return false;
      }
      before = image.get().before();
    }
    bytes += KEY_BYTES;
    add(orders, key, record, before);
    return true;
  }

  /** Puts a removal into the same run as the current entry, so that it never hides that entry. */
  private void add(
      List<OrderUpdate<OrderDefinition>> orders,
      byte[] key,
      byte[] record,
      @Nullable Map<String, Bytes> before) {
    check.run();
    for (OrderUpdate<OrderDefinition> order : orders) {
      bytes += order.add(order.definition().entry(key, record));
      bytes += order.add(before == null ? null : order.definition().removal(key, before));
    }
    if (bytes > bufferBytes) {
      updates.forEach(OrderUpdate::flush);
      buffered.clear();
      bytes = 0;
    }
  }
}
