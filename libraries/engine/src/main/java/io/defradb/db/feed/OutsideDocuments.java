package io.defradb.db.feed;

import io.defradb.acp.DocumentAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.db.DocumentCursor;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the documents of a collection that a reader's copy may have although they are outside its
 * view: those that do not match its filter, and those that it may no longer read. Not thread-safe.
 */
final class OutsideDocuments implements AutoCloseable {
  private static final int PAGE = 1_000;

  private final Transaction transaction;
  private final Principal principal;
  private final CollectionVersion collection;
  private final DocumentFilter.@Nullable Test view;
  private final long changedAfter;
  private final boolean evicts;
  private final FormerReaders formerReaders;
  private final Deque<DocId> revoked = new ArrayDeque<>();
  private @Nullable DocumentCursor readable;
  private String lastRevoked;

  /**
   * @param view the reader's filter; {@code null} = none
   * @param changedAfter the entry up to which the reader knows which documents have left the filter
   * @param after the DocID after which the search begins; {@code null} = at the first
   */
  OutsideDocuments(
      Transaction transaction,
      Principal principal,
      CollectionVersion collection,
      DocumentFilter.@Nullable Test view,
      long changedAfter,
      @Nullable DocId after) {
    this.transaction = transaction;
    this.principal = principal;
    this.collection = collection;
    this.view = view;
    // A revocation can hide a field of the filter without a commit.
    this.changedAfter = collection.fieldPolicies().isEmpty() ? changedAfter : 0;
    this.evicts = EvictionHistory.evicts(transaction, collection);
    this.formerReaders = new FormerReaders(transaction, collection);
    this.lastRevoked = after == null ? "" : after.text();
    this.readable =
        view == null ? null : transaction.documents(principal).scan(collection, after, true);
  }

  /**
   * Examines the next document, and passes it on if it is outside the view.
   *
   * @return false at the end
   */
  boolean examineNext(Consumer<DocId> outside) {
    StoredDocument document = readable == null ? null : readable.next();
    if (document != null) {
      if (hasLeftFilter(document)) {
        outside.accept(document.docId());
      }
      return true;
    }
    close();
    if (revoked.isEmpty()) {
      revoked.addAll(formerReaders.candidates(principal, lastRevoked, PAGE));
    }
    DocId docId = revoked.poll();
    if (docId == null) {
      return false;
    }
    lastRevoked = docId.text();
    if (formerReaders.has(principal, docId)
        && mayBeDeleted(docId)
        && !transaction.access().isAllowed(principal, Permission.READ, collection, docId)) {
      outside.accept(docId);
    }
    return true;
  }

  /**
   * A delete must not follow an erasure, which it would replace in a compacted topic. It must not
   * name an evicted document either, because the reader's copy may be the only one.
   */
  private boolean mayBeDeleted(DocId docId) {
    return transaction.markers().erasedAt(collection.collectionId(), docId).isEmpty()
        && (!evicts || transaction.commits().tip(collection, docId).isPresent());
  }

  private boolean hasLeftFilter(StoredDocument document) {
    return view != null
        && !view.matches(collection, document)
        && transaction
            .commits()
            .tip(collection, document.docId())
            .filter(tip -> tip.seq() > changedAfter)
            .isPresent();
  }

  /** Writes a document's line of the snapshot. It has no CID, which is a hash of values. */
  void write(DocId docId, long seq, JsonWriter json) {
    json.reset();
    json.beginObject().name("collection").string(collection.name());
    json.name("collectionID").string(collection.collectionId());
    json.name("schemaVersionID").string(collection.versionId());
    json.name("docID").string(docId.text()).name("seq").number(seq);
    json.name("op").string("delete").name("leftFilter").bool(true);
    json.name("before").nullValue().endObject();
  }

  @Override
  public void close() {
    if (readable != null) {
      readable.close();
      readable = null;
    }
  }
}
