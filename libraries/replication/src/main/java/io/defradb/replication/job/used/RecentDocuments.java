package io.defradb.replication.job.used;

import io.defradb.cache.LruMap;
import io.defradb.db.Database;
import io.defradb.db.ReadListener;
import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.replication.LoggedCollection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The documents used last, with their stored form. Not thread-safe.
 *
 * <pre>
 * 'u' -> 01 | seq varint | count varint, DocIDs text*, in the space of subscriptions
 * </pre>
 */
final class RecentDocuments {
  private static final LocalValue<Optional<Map.Entry<Long, List<String>>>> STORED =
      LocalValue.of(RecordKind.RECENT_DOCUMENTS, Codec.VARINT.and(Codec.TEXTS).ifVersion(1));

  /** Maximum number of log entries that are searched for writes at a time. */
  private static final int ENTRIES_MAX = 2_000;

  private final int documentsMax;

  /** The last use of each document, the most recent one at the end. */
  private final Map<DocId, Use> uses;

  private Set<DocId> stored = Set.of();

  /** The last log entry that was searched. */
  private long position;

  /** Reads the stored documents. */
  RecentDocuments(Transaction transaction, int documentsMax) {
    this.documentsMax = documentsMax;
    this.uses = new LruMap<>(documentsMax);
    var value = STORED.get(transaction.local()).flatMap(it -> it).orElse(null);
    if (value != null) {
      position = value.getKey();
      for (DocId docId : value.getValue().stream().map(DocId::new).toList()) {
        transaction
            .commits()
            .collectionOf(docId)
            .ifPresent(id -> add(new Use(id, docId, Use.Kind.ACCESS)));
      }
      stored = Set.copyOf(uses.keySet());
    }
  }

  void add(Use use) {
    if (use.kind() != Use.Kind.BULK || uses.size() < documentsMax) {
      uses.put(use.docId(), use);
    }
  }

  /** Adds the documents of some collections that this node has written since the last call. */
  void addWritten(Transaction transaction, Set<String> collectionIds) {
    long newest = transaction.log().newestSeq();
    try (LogReader.Entries entries =
        transaction.log().after(Math.max(position, newest - ENTRIES_MAX))) {
      for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
        DocId docId = entry.docId();
        if (docId != null
            && entry.kind() == LogEntry.Kind.DOCUMENT
            && !(entry.origin() instanceof Origin.Remote)) {
          String collectionId = LoggedCollection.id(transaction, entry);
          if (entry.op() == LogEntry.Op.DELETE) {
            uses.remove(docId);
          } else if (collectionIds.contains(collectionId)) {
            add(new Use(collectionId, docId, kind(entry)));
          }
        }
      }
    }
    position = newest;
  }

  private static Use.Kind kind(LogEntry entry) {
    if (entry.txnSize() > ReadListener.DOCUMENTS_MAX) {
      return Use.Kind.BULK;
    }
    return entry.op() == LogEntry.Op.CREATE ? Use.Kind.CREATE : Use.Kind.ACCESS;
  }

  void retainCollections(Set<String> collectionIds) {
    uses.values().removeIf(use -> !collectionIds.contains(use.collectionId()));
  }

  List<Use> uses() {
    return List.copyOf(uses.values());
  }

  /** Stores the documents if they are others than before, and returns the number of new ones. */
  int store(Database database) {
    Set<DocId> before = stored;
    if (!before.equals(uses.keySet())) {
      List<String> docIds = uses.keySet().stream().map(DocId::text).toList();
      try (Transaction transaction = database.begin(false)) {
        STORED.set(transaction.local(), Optional.of(Map.entry(position, docIds)));
        transaction.commit();
      }
      stored = Set.copyOf(uses.keySet());
    }
    return (int) stored.stream().filter(docId -> !before.contains(docId)).count();
  }

  /** A read or a write of a document by a user of this node. */
  record Use(String collectionId, DocId docId, Kind kind) {
    enum Kind {
      /** The document may be outdated. */
      ACCESS,
      /** The document is new, so peers are unlikely to have changes yet. */
      CREATE,
      /** The document is one of so many in a transaction that it displaces no other. */
      BULK
    }
  }
}
