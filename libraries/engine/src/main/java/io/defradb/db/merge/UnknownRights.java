package io.defradb.db.merge;

import io.defradb.acp.RightsStore;
import io.defradb.db.OfferedCommit;
import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A document that a peer has delivered without its rights.
 *
 * @param isClosed true: no user sees it until its rights arrive; false: the peer has stated
 *     nothing, and this node has allowed public documents
 * @param peerId the peer that has delivered it first
 */
public record UnknownRights(DocId docId, boolean isClosed, String peerId) {
  private static final DocId FIRST = new DocId("bae-00000000-0000-0000-0000-000000000000");

  /**
   * Returns at most {@code max} such documents of a collection, sorted by DocID. Reads the history
   * of each document without an owner.
   *
   * @param after the document after which to continue; {@code null}: from the beginning
   */
  public static List<UnknownRights> list(
      Transaction transaction, CollectionVersion collection, @Nullable DocId after, int max) {
    List<UnknownRights> found = new ArrayList<>();
    if (collection.policy() != null && !transaction.access().isExternal()) {
      transaction
          .commits()
          .scanHeads(
              collection,
              after == null ? FIRST : after,
              null,
              (docId, heads) -> {
                if (!docId.equals(after)) {
                  of(transaction, collection, docId).ifPresent(found::add);
                }
                return found.size() < max;
              });
    }
    return found;
  }

  /** Returns whether no collection has a document, and this one has not evicted it. */
  public static boolean isAbsent(
      Transaction transaction, CollectionVersion collection, DocId docId) {
    return transaction.commits().collectionOf(docId).isEmpty()
        && transaction.markers().of(collection.collectionId(), docId).eviction() == null;
  }

  /**
   * Returns whether the blocks of a new document were stored before a peer was asked for its
   * rights, so that only their sender can say whether it is protected. A commit that waits for keys
   * has passed that question.
   */
  public static boolean needsSender(Transaction transaction, OfferedCommit first, DocId docId) {
    return first.isPending()
        && (!isAbsent(transaction, first.collection(), docId)
            || PendingCommitStore.ofKeys(transaction.local(), docId, 1).isEmpty());
  }

  /** Examines a stored document of a collection with a policy; empty if its rights are known. */
  public static Optional<UnknownRights> of(
      Transaction transaction, CollectionVersion collection, DocId docId) {
    RightsStore.Ownership ownership = transaction.rights().ownership(collection, docId);
    if (ownership != null) {
      return ownership.isClosed()
          ? Optional.of(new UnknownRights(docId, true, ownership.creator()))
          : Optional.empty();
    }
    return FirstCommit.origin(transaction, collection, docId).orElse(Origin.LOCAL)
            instanceof Origin.Remote remote
        ? Optional.of(new UnknownRights(docId, false, remote.peerId()))
        : Optional.empty();
  }
}
