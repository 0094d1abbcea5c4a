package io.defradb.db.retention;

import io.defradb.acp.DocumentAccess;
import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.ingest.VersionEntries;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.db.retention.removal.Removal;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Removes all documents of a collection from this node, in several transactions. It keeps no
 * markers.
 */
record Truncation(RetentionContext context, CollectionVersion collection) {
  private static final int PAGE = 2_048;
  private static final DocId FIRST = DocumentKey.docId(new UUID(0, 0));
  private static final Eviction NO_MARKER =
      new Eviction(Eviction.State.EVICTED, List.of(), List.of(), 0, 0, false, false);

  /** Returns the number of removed documents. Documents that change meanwhile stay. */
  long run(Principal principal, boolean isForced) {
    long lastSeq;
    int shortId;
    try (Transaction transaction = context.database().begin(true)) {
      lastSeq = transaction.log().newestSeq();
      shortId = transaction.catalog().shortId(collection.collectionId());
      check(transaction, principal, isForced);
    }
    forgetDeletedRows(shortId);
    long removed = 0;
    try {
      for (DocId from = FIRST; from != null; ) {
        context.check().run();
        DocId start = from;
        Page page = context.database().remove(removal -> removePage(removal, start, lastSeq));
        removed += page.removed;
        from = page.next;
      }
      new MarkerExpiry(context, collection).deleteAll(shortId);
    } finally {
      context.peers().announceRemoval();
    }
    context.orders().noteRemoved(shortId, removed);
    return removed;
  }

  /** Lets a sink load the keys of deleted rows again, whatever versions they had. */
  private void forgetDeletedRows(int shortId) {
    for (boolean hasMore = true; hasMore; ) {
      context.check().run();
      hasMore =
          context
              .database()
              .remove(removal ->
                  new VersionEntries(removal.transaction().local(), shortId).forgetDeletes(PAGE));
    }
  }

  private void check(Transaction transaction, Principal principal, boolean isForced) {
    if (!isForced && new RetentionRecords(transaction, collection).isKeeper()) {
      throw needsForce("other nodes have forgotten them, and rely on this node as their keeper");
    }
    List<RetentionPeers.Hold> holds = isForced ? List.of() : context.holds(transaction, collection);
    transaction
        .commits()
        .scanHeads(
            collection,
            FIRST,
            null,
            (docId, heads) -> {
              if (!transaction
                  .access()
                  .isAllowed(principal, DocumentAccess.Permission.DELETE, collection, docId)) {
                throw new DefraException(
                    ErrorCode.FORBIDDEN,
                    "cannot truncate a collection with documents that you may not delete",
                    "Name",
                    collection.name());
              }
              for (RetentionPeers.Hold hold : holds) {
                if (hold.docIds().contains(docId.text())
                    || transaction.commits().tip(collection, docId).orElseThrow().seq()
                        > hold.afterSeq()) {
                  throw needsForce(context.peers().withNames(hold.reason()));
                }
              }
              return true;
            });
    if (!isForced) {
      requireDelivered(transaction);
    }
  }

  private void requireDelivered(Transaction transaction) {
    if (!transaction.undelivered(collection, null).isEmpty()) {
      throw needsForce("their changes have not been delivered");
    }
    String device = context.peers().absentReader(transaction, collection).orElse(null);
    if (device != null) {
      throw needsForce("the device " + device + " is offline, and may lack their changes");
    }
  }

  private DefraException needsForce(String reason) {
    return new DefraException(
        ErrorCode.INVALID_ARGUMENT,
        "cannot remove some documents without force: " + reason,
        "Name",
        collection.name());
  }

  private record Page(int removed, @Nullable DocId next) {}

  private Page removePage(Removal removal, DocId from, long lastSeq) {
    Transaction transaction = removal.transaction();
    CollectionVersion current =
        transaction.catalog().activeById(collection.collectionId()).orElse(collection);
    Deque<DocId> listed = new ArrayDeque<>();
    Set<DocId> changed = new HashSet<>();
    try (Transaction snapshot =
        context.database().begin(true)) { // a busy document would cause conflicts
      snapshot
          .commits()
          .scanHeads(
              current, from, null, (docId, heads) -> listed.add(docId) && listed.size() <= PAGE);
      listed.stream().filter(docId -> !isUnchanged(snapshot, docId, lastSeq)).forEach(changed::add);
    }
    List<DocId> removed = new ArrayList<>();
    for (int i = 0; i < PAGE && !listed.isEmpty() && !removal.log().isFull(); i++) {
      DocId docId = listed.remove();
      if (!changed.contains(docId) && isUnchanged(transaction, docId, lastSeq)) {
        removal.evict(current, docId, NO_MARKER);
        removed.add(docId);
      }
    }
    new NoticeStore(transaction)
        .add(Notice.DROPPED_UNCONFIRMED, current.name(), transaction.undelivered(current, removed));
    context.peers().forget(transaction, current, removed);
    transaction.noteLostStates(current.collectionId());
    var records = new RetentionRecords(transaction, current);
    records.set(RetentionRecords.Figure.TRUNCATED_AT, context.clock().instant().getEpochSecond());
    records.add(RetentionRecords.Figure.TRUNCATION_STEPS, 1);
    records.setTime(RetentionRecords.Figure.REMOVED_AT, context.clock().instant());
    return new Page(removed.size(), listed.peek());
  }

  private boolean isUnchanged(Transaction transaction, DocId docId, long lastSeq) {
    return transaction
        .commits()
        .tip(collection, docId)
        .filter(tip -> tip.seq() <= lastSeq)
        .isPresent();
  }
}
