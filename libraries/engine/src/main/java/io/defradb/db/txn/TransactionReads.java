package io.defradb.db.txn;

import io.defradb.db.Catalog;
import io.defradb.db.ReadListener;
import io.defradb.db.StoredDocument;
import io.defradb.db.keys.DocumentKey;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.LinkedHashMap;
import java.util.Map;

/** Collects the first documents that a transaction returns to a user. Not thread-safe. */
final class TransactionReads {
  private final ReadListener listener;
  private final Catalog catalog;
  private final Map<DocId, String> collectionIds = new LinkedHashMap<>();
  private int count;

  TransactionReads(ReadListener listener, Catalog catalog) {
    this.listener = listener;
    this.catalog = catalog;
  }

  void add(StoredDocument document) {
    if (count > ReadListener.DOCUMENTS_MAX) {
      return;
    }
    if (count++ < ReadListener.DOCUMENTS_MAX && !document.isDeleted()) {
      catalog
          .byVersionId(document.schemaVersionId())
          .flatMap(version -> catalog.activeById(version.collectionId()))
          .filter(listener::listensTo)
          .ifPresent(collection -> collectionIds.put(document.docId(), collection.collectionId()));
    }
  }

  /** Adds a document that a peer may have, unless its ID is malformed. */
  void addMissed(CollectionVersion collection, DocId docId) {
    if (count <= ReadListener.DOCUMENTS_MAX
        && count++ < ReadListener.DOCUMENTS_MAX
        && listener.listensTo(collection)
        && DocumentKey.of(catalog.shortId(collection.collectionId()), docId) != null) {
      collectionIds.put(docId, collection.collectionId());
    }
  }

  /** Passes the documents to the listener. */
  void report() {
    if (!collectionIds.isEmpty()) {
      listener.read(collectionIds, count > ReadListener.DOCUMENTS_MAX);
    }
  }
}
