package io.defradb.db.erasure;

import io.defradb.acp.DocumentAccess;
import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.db.DocumentCursor;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;

/** Selects the documents of an erasure, and checks that the caller may delete them. */
record DocumentChoice(Transaction transaction, CollectionVersion collection, Principal principal) {
  /** Throws UNSUPPORTED for a view or a branchable collection. */
  DocumentChoice {
    String reason = RetentionPolicy.unsupported(collection).orElse("");
    if (!reason.isEmpty()) {
      throw new DefraException(ErrorCode.UNSUPPORTED, reason, "Collection", collection.name());
    }
  }

  /** Selects the readable documents whose last values match, including deleted documents. */
  ErasurePreview matching(DocumentFilter.Test filter, ErasurePeers peers) {
    List<DocId> found = new ArrayList<>();
    try (DocumentCursor cursor = transaction.documents(principal).scan(collection, null, true)) {
      for (StoredDocument next = cursor.next(); next != null; next = cursor.next()) {
        StoredDocument document = next;
        if (filter.predicate().test(name -> document.value(collection.indexOf(name)))) {
          found.add(document.docId());
          ErasureRate.requireAtMost(found.size());
        }
      }
    }
    List<String> warnings = new ArrayList<>();
    if (collection.policy() != null && !principal.isTrusted()) {
      warnings.add("the filter finds only documents that this identity may read");
    }
    var forgotten = new Forgotten(transaction, collection);
    if (forgotten.hasEvicted() || forgotten.has(Forgotten.Cause.TRUNCATION)) {
      warnings.add(
          "the filter cannot find the documents that this node has evicted or truncated: use a"
              + " keeper, or name their DocIDs");
    }
    Catalog catalog = transaction.catalog();
    if (catalog.all().stream()
        .anyMatch(it ->
            it.name().equals(collection.name())
                && catalog.removedUpTo().containsKey(it.collectionId()))) {
      warnings.add(
          "the filter cannot find the documents from before the collection was dropped, which topics"
              + " and lakes may have: name their DocIDs, with force");
    }
    return preview(found, warnings, peers);
  }

  /** Selects documents by their canonical IDs. */
  ErasurePreview named(List<DocId> docIds, ErasurePeers peers) {
    ErasureRate.requireAtMost(docIds.size());
    return preview(docIds, new ArrayList<>(), peers);
  }

  private ErasurePreview preview(List<DocId> docIds, List<String> warnings, ErasurePeers peers) {
    int deleted = 0;
    List<DocId> unknown = new ArrayList<>();
    for (DocId docId : docIds) {
      StoredDocument stored =
          transaction.documents(Principal.NODE).get(collection, docId, true).orElse(null);
      requirePermission(docId, stored != null);
      DocumentMarkers markers = transaction.markers().of(collection.collectionId(), docId);
      if (stored != null) {
        deleted += stored.isDeleted() ? 1 : 0;
      } else if (markers.eviction() == null && !markers.isErased()) {
        unknown.add(docId);
      }
    }
    for (ErasurePeers.Node node : peers.nodes(transaction)) {
      if (node.blockingReason().equals(ErasurePeers.Node.NOT_CAPABLE)) {
        warnings.add(
            "the peer "
                + node.peerId()
                + " cannot erase. Delete the documents first, so that it at least hides them");
      }
    }
    return new ErasurePreview(docIds, deleted, unknown, warnings);
  }

  /** A protected document that this node does not know may have an owner on other nodes. */
  private void requirePermission(DocId docId, boolean isStored) {
    if (collection.policy() == null || principal.isTrusted()) {
      return;
    }
    DocumentAccess access = transaction.access();
    if ((!isStored && access.owner(collection, docId) == null)
        || !access.isAllowed(principal, DocumentAccess.Permission.DELETE, collection, docId)) {
      throw new DefraException(
          ErrorCode.FORBIDDEN,
          "the document is unknown, or this identity may not delete it. The node's own identity may"
              + " erase every document",
          "DocID",
          docId);
    }
  }
}
