package io.defradb.db.catalog;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.local.RecordKind;
import io.defradb.logging.Loggers;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;

/**
 * Deletes the documents, index entries and node-local state of dropped collections from the
 * key-value store. Their entries in the change log are removed by {@code db.retention.reclaim}.
 * Nothing refers to the data any more, so it can be deleted later than the collection.
 */
public final class RemovedData {
  private static final Logger LOG = Loggers.get("db");

  private RemovedData() {}

  private record Part(ColumnFamily columnFamily, KeyRange range) {}

  private static List<Part> parts(int shortId) {
    KeyRange documents = DocumentKey.range(shortId);
    List<Part> parts =
        new ArrayList<>(
            List.of(
                new Part(ColumnFamilies.STATE, documents),
                new Part(ColumnFamilies.INDEX, documents)));
    Arrays.stream(RecordKind.values())
        .flatMap(kind -> kind.dropped(shortId))
        .forEach(range -> parts.add(new Part(ColumnFamilies.LOCAL, range)));
    return parts;
  }

  private static void delete(WriteBatch batch, Part part) {
    batch.deleteRange(
        part.columnFamily, part.range.from(), Objects.requireNonNull(part.range.to()));
  }

  static void delete(WriteBatch batch, int shortId) {
    parts(shortId).forEach(part -> delete(batch, part));
  }

  /**
   * Returns the deletion of data that remained because an earlier deletion was interrupted or
   * failed.
   */
  public static WriteBatch deleteLeftovers(Snapshot snapshot, CatalogState catalog) {
    var batch = new WriteBatch();
    for (int shortId = 1; shortId <= catalog.lastShortId(); shortId++) {
      if (!catalog.collectionsByShortId().containsKey(shortId)) {
        for (Part part : parts(shortId)) {
          try (Cursor cursor = snapshot.cursor(part.columnFamily, part.range, false)) {
            if (cursor.next()) {
              delete(batch, part);
            }
          }
        }
      }
    }
    return batch;
  }

  /** Writes a deletion. A failure is only logged, because the collections are already removed. */
  public static void write(WriteBatch deletion, KeyValueStore store, Durability durability) {
    if (!deletion.isEmpty()) {
      try {
        store.write(deletion, durability);
      } catch (RuntimeException e) {
        LOG.warn("Deleting the data of removed collections failed, retrying at the next start", e);
      }
    }
  }
}
