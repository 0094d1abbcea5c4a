package io.defradb.replication.headexchange;

import io.defradb.cache.LruMap;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Looks up and caches the collection of each individually subscribed document, because anti-entropy
 * with peers works collection by collection. The cache is an LRU cache. Thread-safe.
 */
final class DocumentCollections {
  /** Maximum number of remembered documents, to limit memory. */
  static final int DOCUMENTS_MAX = 50_000;

  /** Guarded by itself. */
  private final Map<DocId, Found> known = new LruMap<>(DOCUMENTS_MAX);

  /**
   * The result of a search.
   *
   * @param collectionId {@code null} if no collection had the document
   * @param seq the newest log entry at that time; a later one can add the document
   */
  private record Found(@Nullable String collectionId, long seq) {}

  /** Returns the active collections of those documents that this node has. */
  Map<DocId, CollectionVersion> find(Transaction transaction, Collection<DocId> documents) {
    Map<DocId, CollectionVersion> found = new HashMap<>();
    if (!documents.isEmpty()) {
      List<CollectionVersion> active = transaction.catalog().active();
      long newestSeq = transaction.log().newestSeq();
      for (DocId docId : documents) {
        CollectionVersion collection = find(transaction, active, docId, newestSeq);
        if (collection != null) {
          found.put(docId, collection);
        }
      }
    }
    return found;
  }

  private @Nullable CollectionVersion find(
      Transaction transaction, List<CollectionVersion> active, DocId docId, long newestSeq) {
    Found last;
    synchronized (known) {
      last = known.get(docId);
    }
    if (last != null && last.collectionId != null) {
      CollectionVersion collection =
          transaction.catalog().activeById(last.collectionId).orElse(null);
      if (collection != null) {
        return collection;
      }
    } else if (last != null && last.seq == newestSeq) {
      return null;
    }
    CollectionVersion collection = null;
    for (int i = 0; i < active.size() && collection == null; i++) {
      if (transaction.commits().tip(active.get(i), docId).isPresent()) {
        collection = active.get(i);
      }
    }
    synchronized (known) {
      known.put(docId, new Found(collection == null ? null : collection.collectionId(), newestSeq));
    }
    return collection;
  }
}
