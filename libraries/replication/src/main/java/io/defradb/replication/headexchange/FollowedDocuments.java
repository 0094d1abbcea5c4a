package io.defradb.replication.headexchange;

import io.defradb.db.Transaction;
import io.defradb.db.keys.DocumentKey;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A snapshot of this node's document subscriptions, grouped by collection, which determines the
 * documents that anti-entropy fetches from a peer. It reflects one transaction.
 */
final class FollowedDocuments {
  private final Set<String> collectionIds;
  private final Map<String, List<DocId>> documents = new HashMap<>();

  /**
   * Assigns documents to their collections.
   *
   * @param collectionIds the collections subscribed as a whole
   * @param docIds the documents subscribed on their own. Those that this node does not have yet are
   *     assigned to all collections
   */
  FollowedDocuments(
      Transaction transaction,
      Set<String> collectionIds,
      Set<DocId> docIds,
      DocumentCollections documentCollections) {
    this.collectionIds = collectionIds;
    List<CollectionVersion> all = transaction.catalog().active();
    Map<DocId, CollectionVersion> known = documentCollections.find(transaction, docIds);
    for (DocId docId : docIds) {
      CollectionVersion collection = known.get(docId);
      if (collection != null) {
        add(collection, docId);
      } else if (DocumentKey.uuid(docId) != null) {
        all.forEach(possible -> add(possible, docId));
      }
    }
  }

  private void add(CollectionVersion collection, DocId docId) {
    if (!collectionIds.contains(collection.collectionId())) {
      documents.computeIfAbsent(collection.collectionId(), any -> new ArrayList<>()).add(docId);
    }
  }

  /** Returns the subscribed documents of a collection. */
  DocumentSubset of(String collectionId) {
    return collectionIds.contains(collectionId)
        ? DocumentSubset.ALL
        : DocumentSubset.of(documents.getOrDefault(collectionId, List.of()));
  }
}
