package io.defradb.db.order;

import io.defradb.db.Catalog;
import io.defradb.db.Slice;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.log.LogEntry;
import io.defradb.schema.CollectionVersion;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An order that lists log entries, or their documents, under {@link Tags}. It is derived from the
 * log alone, so its entries are never changed.
 *
 * @param collection null for the order of senders, collections and DocIDs
 * @param field the field whose values are the tags; -1 if the documents are listed by their senders
 */
record LogOrder(String id, @Nullable CollectionVersion collection, int field) implements Order {
  /** The number of consecutive log entries that share one entry of an order. */
  static final int BUCKET = 8;

  static final LogOrder ORIGINS = new LogOrder("log", null, -1);

  /** Some tags of an order, which together list a slice. */
  record Search(LogOrder order, List<Integer> tags) {}

  static LogOrder ofValues(Catalog catalog, CollectionVersion collection, int field) {
    return new LogOrder(
        "log " + new OrderDefinition(catalog, collection, List.of(field)).id(), collection, field);
  }

  static LogOrder ofSentDocuments(Catalog catalog, CollectionVersion collection) {
    return new LogOrder("sent " + catalog.shortId(collection.collectionId()), collection, -1);
  }

  /** Returns all orders that a database can have. */
  static List<LogOrder> all(Catalog catalog) {
    List<LogOrder> all = new ArrayList<>(List.of(ORIGINS));
    for (CollectionVersion collection : catalog.active()) {
      if (!collection.isView()) {
        all.add(ofSentDocuments(catalog, collection));
      }
      partitionFields(collection).forEach(field -> all.add(ofValues(catalog, collection, field)));
    }
    return all;
  }

  /** Returns the positions of the fields by which a collection can be partitioned. */
  static List<Integer> partitionFields(CollectionVersion collection) {
    return IntStream.range(0, collection.fields().size())
        .filter(i -> Slice.Partition.canUse(collection, i))
        .boxed()
        .toList();
  }

  boolean listsDocuments() {
    return collection != null && field < 0;
  }

  /** Returns the entry that lists a log entry, or its document, under a tag. */
  byte[] entry(int tag, LogEntry entry) {
    return listsDocuments()
        ? Entries.of(
            Tags.prefix(tag),
            Objects.requireNonNull(DocumentKey.uuid(Objects.requireNonNull(entry.docId()))),
            false)
        : entry(tag, entry.seq());
  }

  static byte[] entry(int tag, long seq) {
    byte[] prefix = Tags.prefix(tag);
    return ByteBuffer.allocate(prefix.length + Long.BYTES + 1)
        .put(prefix)
        .putLong(seq - seq % BUCKET)
        .array();
  }

  /** Returns the buckets of a tag, from the bucket of a log entry. */
  static RangeUnion.Range buckets(List<SortedEntries> lists, int tag, long seq) {
    return new RangeUnion.Range(lists, entry(tag, seq), Entries.after(Tags.prefix(tag)));
  }

  /** Returns the first sequence number of an entry's bucket. */
  static long bucket(byte[] entry) {
    return ByteBuffer.wrap(entry).getLong(entry.length - 1 - Long.BYTES);
  }
}
