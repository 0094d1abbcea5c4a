package io.defradb.db.txn;

import io.defradb.db.EntryCollections;
import io.defradb.db.Transaction;
import io.defradb.db.catalog.CatalogState;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.db.index.IndexEntries;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.location.BlockFinder;
import io.defradb.db.log.LogEntry;
import io.defradb.db.overlay.Overlay;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** A transaction with direct access to the stored entries, for verifying and repairing them. */
public record Inspection(
    Transaction transaction,
    Overlay overlay,
    BlockFinder blocks,
    CatalogState catalog,
    DocumentIndexes indexes) {

  /** Returns the active version of a collection, or else its last version. */
  public CollectionVersion collection(String collectionId) {
    List<CollectionVersion> versions = catalog.versionsOf(collectionId);
    return catalog.activeById().getOrDefault(collectionId, versions.getLast());
  }

  /** Returns the collection of a key in the documents or indexes; empty if it was dropped. */
  public Optional<CollectionVersion> collectionOf(byte[] key) {
    return Optional.ofNullable(catalog.collectionsByShortId().get(DocumentKey.collection(key)))
        .map(this::collection);
  }

  /** Returns the collection of a log entry; empty if it was dropped or is unknown. */
  public Optional<CollectionVersion> collectionOf(LogEntry entry) {
    return EntryCollections.of(transaction.catalog(), transaction.commits(), entry)
        .filter(catalog.shortIds()::containsKey)
        .map(this::collection);
  }

  public int shortId(CollectionVersion collection) {
    return transaction.catalog().shortId(collection.collectionId());
  }

  /** Returns the key of a document's record. */
  public byte[] key(CollectionVersion collection, DocId docId) {
    return Objects.requireNonNull(DocumentKey.of(shortId(collection), docId));
  }

  /** Decodes a value of the column family {@code state}. Throws CORRUPT. */
  public DocumentRecord record(byte[] key, byte[] stored) {
    return DocumentRecord.decode(stored, DocumentKey.docId(key), catalog);
  }

  public DocumentMarkers markers(CollectionVersion collection, DocId docId) {
    return transaction.markers().of(collection.collectionId(), docId);
  }

  public IndexEntries indexEntries(CollectionVersion collection) {
    return new IndexEntries(
        indexes, shortId(collection), collection, catalog.versionsOf(collection.collectionId()));
  }
}
