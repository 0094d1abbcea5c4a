package io.defradb.replication.job.antientropy;

import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.protocol.topic.SubscribedTopics;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Pages cyclically through the IDs of the documents to which this node subscribes, so that peers
 * can be polled for missed changes a page at a time. It covers either the individually subscribed
 * documents, or those of all subscribed collections that this node has. For one thread at a time.
 */
final class SubscribedDocumentPages {
  private final int max;
  private final boolean isOfCollections;

  /** The collection of the last document; empty at the start, and for single documents. */
  private String collectionId = "";

  /** The last document; {@code null} = begin with the first one. */
  private @Nullable DocId last;

  /**
   * Creates the pages.
   *
   * @param max maximum number of documents in one page
   * @param isOfCollections whether to read the documents of subscribed collections instead of those
   *     subscribed one by one
   */
  SubscribedDocumentPages(int max, boolean isOfCollections) {
    this.max = max;
    this.isOfCollections = isOfCollections;
  }

  /** Returns whether the next page is the first one. */
  boolean isAtStart() {
    return collectionId.isEmpty() && last == null;
  }

  /** Returns the next documents. Reads the store. */
  List<DocId> next(Transaction transaction) {
    List<DocId> page = new ArrayList<>();
    if (collectionId.isEmpty()) {
      if (!isOfCollections) {
        page.addAll(SubscribedTopics.documentIds(transaction, last, max));
      }
      endPart(transaction, page);
    }
    while (page.size() < max && !collectionId.isEmpty()) {
      transaction
          .catalog()
          .activeById(collectionId)
          .ifPresent(collection -> addDocuments(transaction, collection, page));
      endPart(transaction, page);
    }
    return page;
  }

  private void addDocuments(
      Transaction transaction, CollectionVersion collection, List<DocId> page) {
    DocId after = last == null ? ChainHeads.COLLECTION : last;
    transaction
        .commits()
        .scanHeads(
            collection,
            after,
            null,
            (docId, heads) -> {
              if (!docId.equals(after)) {
                page.add(docId);
              }
              return page.size() < max;
            });
  }

  /** Remembers the last document of a full page; otherwise continues with the next collection. */
  private void endPart(Transaction transaction, List<DocId> page) {
    if (page.size() >= max) {
      last = page.getLast();
      return;
    }
    last = null;
    collectionId = isOfCollections ? nextCollection(transaction).orElse("") : "";
  }

  /** Protected collections are left out, because the request would name their documents. */
  private Optional<String> nextCollection(Transaction transaction) {
    Set<String> subscribed = SubscribedTopics.collectionIds(transaction);
    return transaction.catalog().active().stream()
        .filter(collection -> collection.policy() == null)
        .map(CollectionVersion::collectionId)
        .filter(id -> subscribed.contains(id) && id.compareTo(collectionId) > 0)
        .min(Comparator.naturalOrder());
  }
}
