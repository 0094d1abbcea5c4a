package io.defradb.replication.job.antientropy;

import io.defradb.cache.LruMap;
import io.defradb.db.Transaction;
import io.defradb.db.keys.DocumentKey;
import io.defradb.document.DocId;
import io.defradb.replication.protocol.headexchange.DocumentSubset;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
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

  /**
   * Returns the subscribed documents of each collection, by its ID.
   *
   * @param collectionIds the collections subscribed as a whole
   * @param docIds the documents subscribed on their own. Those that this node does not have yet are
   *     assigned to all collections
   */
  Function<String, DocumentSubset> followed(
      Transaction transaction, Set<String> collectionIds, Set<DocId> docIds) {
    Map<DocId, CollectionVersion> found = find(transaction, docIds);
    Map<String, List<DocId>> stored = new HashMap<>();
    found.forEach((docId, collection) ->
        stored.computeIfAbsent(collection.collectionId(), _ -> new ArrayList<>()).add(docId));
    List<DocId> absent =
        docIds.stream()
            .filter(id -> !found.containsKey(id) && DocumentKey.uuid(id) != null)
            .toList();
    return id ->
        collectionIds.contains(id)
            ? DocumentSubset.ALL
            : DocumentSubset.of(
                Stream.concat(stored.getOrDefault(id, List.of()).stream(), absent.stream())
                    .toList());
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
    CollectionVersion collection =
        active.stream()
            .filter(candidate -> transaction.commits().tip(candidate, docId).isPresent())
            .findFirst()
            .orElse(null);
    synchronized (known) {
      known.put(docId, new Found(collection == null ? null : collection.collectionId(), newestSeq));
    }
    return collection;
  }
}
