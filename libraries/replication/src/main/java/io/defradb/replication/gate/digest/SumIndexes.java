package io.defradb.replication.gate.digest;

import io.defradb.cache.LruMap;
import io.defradb.db.Catalog;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Slice;
import io.defradb.db.Slices;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Caches the hashes of document ID ranges for the collections recently reconciled with peers, and
 * keeps the hashes current by reading the node's commit log. The hashes of large collections are
 * also stored from time to time, so that a restarted node continues with them. Not thread-safe.
 */
final class SumIndexes {
  private static final int INDEXES_MAX = 256;

  /** Maximum number of ranges in all indexes, about 270 bytes each. */
  private static final long RANGES_MAX = 250_000;

  /** Number of log entries from which reading the collections again is faster. */
  private static final long ENTRIES_MAX = 200_000;

  private static final int ENTRIES_PER_TURN = 5_000;

  private final Map<IndexKey, SumIndex> indexes = new LruMap<>(INDEXES_MAX);

  /** The slices of the indexes that have some. */
  private final Map<IndexKey, List<Slice>> slices = new HashMap<>();

  private final long storedFrom;
  private long generation;

  /** The last log entry that the indexes contain. */
  private long position;

  /**
   * Identifies an index.
   *
   * @param viewer see {@link HeadSelection}
   */
  private record IndexKey(String collectionId, String viewer) {}

  /**
   * Creates a cache without sums.
   *
   * @param storedFrom number of documents that are read before their collection's sums are stored
   */
  SumIndexes(long storedFrom) {
    this.storedFrom = storedFrom;
  }

  /**
   * Marks what has changed since the previous call. Returns false if there is more; then call it
   * again with a new transaction.
   */
  boolean followLog(Transaction transaction) {
    LogReader log = transaction.log();
    long newest = log.newestSeq();
    if (newest - position > ENTRIES_MAX) {
      indexes.clear();
    }
    long lag = newest - position;
    boolean isStale = generation != transaction.catalog().generation();
    generation = transaction.catalog().generation();
    indexes
        .entrySet()
        .removeIf(it ->
            slices.containsKey(it.getKey())
                && (isStale || lag > ENTRIES_PER_TURN + it.getValue().chainsReadSinceStored()));
    slices.keySet().retainAll(indexes.keySet());
    if (indexes.isEmpty()) {
      position = newest;
    }
    long end = Math.min(newest, position + ENTRIES_PER_TURN);
    if (position < end) {
      Slices.Changes changes = transaction.slices().changes(position, end);
      if (changes.all().size() < end - position
          || changes.all().stream().anyMatch(SumIndexes::isRemoval)) {
        indexes.clear(); // a removed entry may have changed any document
      }
      indexes.forEach((key, index) ->
          affecting(key, changes)
              .filter(it -> it.kind() != LogEntry.Kind.SCHEMA)
              .forEach(it ->
                  note(it, collectionId(it, transaction.catalog()), key.collectionId, index)));
    }
    position = end;
    return end == newest;
  }

  /** Omits the changes of other partitions, and the documents that other senders have created. */
  private Stream<LogEntry> affecting(IndexKey key, Slices.Changes changes) {
    List<Slice> own = slices.get(key);
    if (own == null) {
      return changes.all().stream();
    }
    return Stream.concat(
        own.stream().flatMap(it -> changes.of(it).stream()),
        own.stream().allMatch(Slice.Partition.class::isInstance)
            ? Stream.empty()
            : changes.all().stream().filter(it -> !changes.isCreation(it)));
  }

  private static void note(
      LogEntry entry, String collectionId, String indexedCollectionId, SumIndex index) {
    if (collectionId.isEmpty() || collectionId.equals(indexedCollectionId)) {
      index.markChanged(entry.docId() == null ? ChainHeads.COLLECTION : entry.docId());
    }
  }

  /** Returns whether documents were removed without entries of their own. */
  private static boolean isRemoval(LogEntry entry) {
    return entry.kind() == LogEntry.Kind.GAP
        || (entry.kind() == LogEntry.Kind.SCHEMA && entry.op() == LogEntry.Op.DELETE);
  }

  /** Returns the entry's collection; empty if it is not known any more. */
  private static String collectionId(LogEntry entry, Catalog catalog) {
    return catalog
        .anyByVersionId(entry.schemaVersionId())
        .map(CollectionVersion::collectionId)
        .orElse("");
  }

  /** Returns the sums of a selection. Some may have to be read first. */
  SumIndex get(Transaction transaction, HeadSelection selection) {
    removeEldest();
    String collectionId = selection.collection().collectionId();
    var wanted = new IndexKey(collectionId, selection.viewer());
    Optional.ofNullable(selection.slices()).ifPresent(it -> slices.put(wanted, it));
    return indexes.computeIfAbsent(
        wanted, key -> key.viewer.isEmpty() ? load(transaction, collectionId) : new SumIndex());
  }

  private void removeEldest() {
    long ranges = indexes.values().stream().mapToLong(SumIndex::size).sum();
    Iterator<SumIndex> eldest = indexes.values().iterator();
    while (ranges > RANGES_MAX) {
      ranges -= eldest.next().size();
      eldest.remove();
    }
  }

  /** Returns the stored sums, unless reading all documents is hardly slower. */
  private SumIndex load(Transaction transaction, String collectionId) {
    StoredSums stored = StoredSums.read(transaction.local(), collectionId);
    if (stored == null
        || stored.seq() > position
        || position - stored.seq() > stored.index().size()) {
      return new SumIndex();
    }
    SumIndex index = stored.index();
    long seq = stored.seq();
    try (LogReader.Entries entries = transaction.log().after(stored.seq())) {
      for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
        if (isRemoval(entry) || entry.seq() != ++seq) {
          return new SumIndex();
        }
        if (entry.kind() != LogEntry.Kind.SCHEMA) {
          note(entry, collectionId(entry, transaction.catalog()), collectionId, index);
        }
      }
    }
    return index;
  }

  /** Stores the sums for which many documents were read since they were last stored. */
  void storeLarge(Database database) {
    indexes.forEach((key, index) -> {
      if (key.viewer.isEmpty()
          && index.isComplete()
          && index.chainsReadSinceStored() >= storedFrom) {
        index.markStored(); // a failure is not repeated at once
        var sums = new StoredSums(position, index);
        ConflictRetry.OWN.commit(
            database, transaction -> sums.write(transaction.local(), key.collectionId));
      }
    });
  }
}
