package io.defradb.replication.headexchange;

import io.defradb.acp.DocumentAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.db.LocalState;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.DocumentSources;
import io.defradb.replication.Sharing;
import io.defradb.replication.digest.ChainHeads;
import io.defradb.replication.digest.HeadSelection;
import io.defradb.replication.digest.HeadSet;
import io.defradb.replication.digest.HeadSets;
import io.defradb.replication.replicator.ReplicatorTargets;
import io.defradb.replication.scope.Scope;
import io.defradb.replication.scope.Scopes;
import io.defradb.schema.CollectionVersion;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Applies access control to set reconciliation, so that a peer learns only the heads (newest
 * commits) of documents that it may read. A collection without a policy is open. In a protected
 * one, a trusted replicator target may learn everything, other peers the documents that their
 * identity may read or whose source they are. A peer's identity is requested only when a decision
 * needs it.
 */
public final class VisibleHeads {
  private final HeadSets sets;
  private final Scopes scopes;
  private final Function<PeerId, CompletionStage<Principal>> identities;

  /** The direction of a transfer. It decides whether documents without an owner are visible. */
  enum Use {
    /**
     * This node pushes its documents to the peer. As for all replicators, a document of a protected
     * collection that is not registered on this node is open.
     */
    PUSH,
    /**
     * The peer fetches what it finds. A document that is not registered here can be protected where
     * it comes from, so it is not named to the peer.
     */
    PULL
  }

  /** The part of a collection that a peer may see. */
  private enum Access {
    NONE,
    OPEN,
    /** The documents depend on the peer's identity. */
    PROTECTED
  }

  VisibleHeads(
      HeadSets sets, Scopes scopes, Function<PeerId, CompletionStage<Principal>> identities) {
    this.sets = sets;
    this.scopes = scopes;
    this.identities = identities;
  }

  /**
   * Runs a task with the heads of a collection that the peer may learn. Fails with
   * COLLECTION_NOT_FOUND.
   */
  <T> CompletionStage<T> read(
      PeerId peer, String collectionId, Use use, Function<HeadSet, T> task) {
    return sets.query(transaction -> access(transaction, peer, collectionId))
        .thenCompose(
            access ->
                switch (access) {
                  case NONE -> CompletableFuture.completedFuture(task.apply(HeadSet.empty()));
                  case OPEN -> read(peer, Principal.ANONYMOUS, collectionId, use, task);
                  case PROTECTED ->
                      identities
                          .apply(peer)
                          .thenCompose(principal -> read(peer, principal, collectionId, use, task));
                });
  }

  private <T> CompletionStage<T> read(
      PeerId peer, Principal principal, String collectionId, Use use, Function<HeadSet, T> task) {
    return sets.read(
        transaction ->
            withoutEvicted(
                transaction,
                use,
                scoped(
                    transaction,
                    peer,
                    use,
                    select(transaction, scopes, peer, principal, collectionId, use))),
        task);
  }

  /** Names no evicted document to a peer that would try to fetch it. */
  private static HeadSelection withoutEvicted(
      Transaction transaction, Use use, HeadSelection selection) {
    String id = selection.collection().collectionId();
    return use == Use.PUSH
        ? selection
        : new HeadSelection(
            selection.collection(),
            selection.viewer(),
            selection.isVisible(),
            selection
                .isListed()
                .and(docId -> transaction.markers().of(id, docId).eviction() == null));
  }

  private Access access(Transaction transaction, PeerId peer, String collectionId) {
    CollectionVersion collection = compared(transaction, peer, collectionId);
    if (scopes.of(transaction, peer, collectionId).equals(Scope.EMPTY)) {
      return Access.NONE;
    }
    return isOpen(transaction, scopes, peer, collection) ? Access.OPEN : Access.PROTECTED;
  }

  /** Limits a selection to the peer's scope, and to the filter of the replicator that offers it. */
  private HeadSelection scoped(
      Transaction transaction, PeerId peer, Use use, HeadSelection selection) {
    if (!scopes.isEnforced()) {
      return selection;
    }
    CollectionVersion collection = selection.collection();
    Scope readable = scopes.of(transaction, peer, collection.collectionId());
    Scope pushed =
        use == Use.PUSH
            ? scopes.matching(
                transaction,
                collection,
                ReplicatorTargets.filter(transaction, peer, collection.collectionId()))
            : Scope.WHOLE;
    if (readable.isWhole() && pushed.isWhole()) {
      return selection;
    }
    return new HeadSelection(
        collection,
        String.join(
            "\n", selection.viewer(), collection.versionId(), readable.filter(), pushed.filter()),
        docId ->
            readable.contains(docId) && pushed.contains(docId) && selection.isVisible().test(docId),
        selection.isListed());
  }

  /**
   * Returns a collection that is sent unfiltered, or exchanged in any way if rights are enforced.
   * Throws COLLECTION_NOT_FOUND for any other.
   */
  private CollectionVersion compared(Transaction transaction, PeerId peer, String collectionId) {
    CollectionVersion collection = collection(transaction, collectionId);
    Sharing sharing = scopes.sharing();
    if (sharing.isEnforced()
        ? !sharing.includes(peer, collection)
        : sharing.sentFilter(peer, collection).filter(Sharing.UNFILTERED::equals).isEmpty()) {
      throw new DefraException(ErrorCode.COLLECTION_NOT_FOUND, "collection not found");
    }
    return collection;
  }

  /** Returns a test for the documents that may be named to a peer that fetches them. */
  public static Predicate<DocId> listedTo(
      Transaction transaction,
      Scopes scopes,
      PeerId peer,
      Principal principal,
      String collectionId) {
    HeadSelection selection = select(transaction, scopes, peer, principal, collectionId, Use.PULL);
    return selection.isVisible().and(selection.isListed());
  }

  /** Returns a collection. Throws COLLECTION_NOT_FOUND. */
  static CollectionVersion collection(Transaction transaction, String collectionId) {
    return transaction
        .catalog()
        .activeById(collectionId)
        .orElseThrow(
            () -> new DefraException(ErrorCode.COLLECTION_NOT_FOUND, "collection not found"));
  }

  private static boolean isOpen(
      Transaction transaction, Scopes scopes, PeerId peer, CollectionVersion collection) {
    return collection.policy() == null
        || scopes.sharesRights(peer)
        || ReplicatorTargets.areTrusted(
            transaction, peer, collection.collectionId(), ChainHeads.COLLECTION);
  }

  private static HeadSelection select(
      Transaction transaction,
      Scopes scopes,
      PeerId peer,
      Principal principal,
      String collectionId,
      Use use) {
    CollectionVersion collection = collection(transaction, collectionId);
    if (isOpen(transaction, scopes, peer, collection)) {
      return HeadSelection.all(collection);
    }
    LocalState local = transaction.local();
    boolean isSource = DocumentSources.containsAny(local, peer, collectionId);
    Predicate<DocId> isTrusted =
        ReplicatorTargets.areTrusted(transaction, peer, collectionId)
            .or(docId -> isSource && DocumentSources.contains(local, peer, collectionId, docId));
    Predicate<DocId> isVisible =
        docId ->
            !docId.equals(ChainHeads.COLLECTION) // it names all documents
                && (transaction.access().isAllowed(principal, Permission.READ, collection, docId)
                    || isTrusted.test(docId));
    Predicate<DocId> isListed =
        docId ->
            use == Use.PUSH
                || transaction.access().owner(collection, docId) != null
                || isTrusted.test(docId);
    String target =
        isSource || ReplicatorTargets.isTrusted(transaction, peer) ? peer.toString() : "";
    return new HeadSelection(collection, target + " " + principal.did(), isVisible, isListed);
  }
}
