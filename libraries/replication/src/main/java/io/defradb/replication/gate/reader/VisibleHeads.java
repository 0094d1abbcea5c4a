package io.defradb.replication.gate.reader;

import io.defradb.acp.Principal;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.gate.PeerView;
import io.defradb.replication.gate.digest.HeadSelection;
import io.defradb.replication.gate.digest.HeadSet;
import io.defradb.replication.gate.digest.HeadSets;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** Reads the heads that a peer may learn in a comparison of a collection. Thread-safe. */
public final class VisibleHeads {
  private final HeadSets sets;

  /** The direction of a transfer. */
  public enum Use {
    /** This node pushes its documents to the peer. */
    PUSH,
    /** The peer fetches what it finds. */
    PULL
  }

  /** The part of a collection that a peer may see. */
  private enum Access {
    NONE,
    OPEN,
    /** The documents depend on the peer's identity. */
    PROTECTED
  }

  public VisibleHeads(HeadSets sets) {
    this.sets = sets;
  }

  /** Runs a task with the heads that the peer may learn. Fails with COLLECTION_NOT_FOUND. */
  public <T> CompletionStage<T> read(
      PeerAccess peer, String collectionId, Use use, Function<HeadSet, T> task) {
    Function<Principal, CompletionStage<T>> read =
        identity ->
            sets.read(snapshot -> select(peer.view(snapshot, identity), collectionId, use), task);
    return sets.query(snapshot -> access(peer.view(snapshot, null), collectionId))
        .thenCompose(access ->
            switch (access) {
              case NONE -> CompletableFuture.completedFuture(task.apply(HeadSet.empty()));
              case OPEN -> read.apply(Principal.ANONYMOUS);
              case PROTECTED -> peer.identity().thenCompose(read);
            });
  }

  private static Access access(PeerView view, String collectionId) {
    CollectionVersion collection = compared(view, collectionId);
    if (view.scope(collectionId).equals(Scope.EMPTY)) {
      return Access.NONE;
    }
    return view.passesPolicy(collection) ? Access.OPEN : Access.PROTECTED;
  }

  private static CollectionVersion compared(PeerView view, String collectionId) {
    return view.collection(collectionId)
        .filter(view::mayCompare)
        .orElseThrow(
            () -> new DefraException(ErrorCode.COLLECTION_NOT_FOUND, "collection not found"));
  }

  /** Selects the documents. No evicted document is named to a peer that would try to fetch it. */
  private static HeadSelection select(PeerView view, String id, Use use) {
    CollectionVersion collection = compared(view, id);
    HeadSelection listing = view.listing(collection, use == Use.PUSH);
    Predicate<DocId> isListed =
        use == Use.PUSH
            ? listing.isListed()
            : listing
                .isListed()
                .and(docId -> view.transaction().markers().of(id, docId).eviction() == null);
    Scope readable = view.scope(id);
    Scope pushed = use == Use.PUSH ? view.offered(collection) : Scope.WHOLE;
    if (readable.isWhole() && pushed.isWhole()) {
      return new HeadSelection(collection, listing.viewer(), listing.isVisible(), isListed);
    }
    return new HeadSelection(
        collection,
        String.join(
            "\n", listing.viewer(), collection.versionId(), readable.filter(), pushed.filter()),
        docId ->
            readable.contains(docId) && pushed.contains(docId) && listing.isVisible().test(docId),
        isListed,
        view.slices(collection, List.of(readable, pushed)));
  }
}
