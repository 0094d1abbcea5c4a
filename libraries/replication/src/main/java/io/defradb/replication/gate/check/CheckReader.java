package io.defradb.replication.gate.check;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.gate.PeerView;
import io.defradb.replication.gate.Views;
import io.defradb.replication.gate.changes.PulledEntries;
import io.defradb.replication.gate.digest.HeadSet;
import io.defradb.replication.gate.digest.HeadSets;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Responds to a peer's check of a collection, within the peer's view. Its stages fail with
 * COLLECTION_NOT_FOUND unless the collection is exchanged with the peer. Thread-safe.
 */
public final class CheckReader {
  private final HeadSets sets;
  private final Views views;
  private final InstantSource clock;
  private final BiFunction<PeerView, CollectionVersion, Transit> pushes;

  /** Creates a reader. {@code pushes} returns the progress of this node's replicator to a peer. */
  public CheckReader(
      HeadSets sets,
      Views views,
      InstantSource clock,
      BiFunction<PeerView, CollectionVersion, Transit> pushes) {
    this.sets = sets;
    this.views = views;
    this.clock = clock;
    this.pushes = pushes;
  }

  /**
   * Returns a collection that is exchanged with a peer, or that a device has received from its hubs
   * earlier. Throws COLLECTION_NOT_FOUND.
   */
  public static CollectionVersion require(Views views, PeerView view, String collectionId) {
    PeerRules rules = views.rules();
    return view.collection(collectionId)
        .or(() ->
            view.transaction()
                .catalog()
                .activeById(collectionId)
                .filter(it ->
                    rules.flows().flow(view.peer(), it).isPresent()
                        || rules.admission().onlyReturns(view.peer(), it)))
        .orElseThrow(
            () -> new DefraException(ErrorCode.COLLECTION_NOT_FOUND, "collection not found"));
  }

  /** Returns the identity by which a peer's view of a collection is decided. */
  public static CompletionStage<Principal> identity(
      Views views, PeerAccess peer, String collectionId) {
    return peer.readAs(null, view -> view.passesPolicy(require(views, view, collectionId)))
        .thenCompose(isOpen ->
            isOpen ? CompletableFuture.completedFuture(Principal.ANONYMOUS) : peer.identity());
  }

  /** Runs a task with the heads that a peer has selected. */
  public <T> CompletionStage<T> read(
      PeerAccess peer, String collectionId, CheckedSet set, Function<HeadSet, T> task) {
    return identity(views, peer, collectionId)
        .thenCompose(identity ->
            sets.read(
                snapshot ->
                    shown(peer.view(snapshot, identity), collectionId, set.filter()).select(set),
                task));
  }

  /** Tells a peer what this node holds of the documents that it names. */
  public CompletionStage<Inquiry.Response> respond(
      PeerAccess peer, String collectionId, Inquiry inquiry) {
    return identity(views, peer, collectionId)
        .thenCompose(
            identity -> peer.readAs(identity, view -> respond(view, collectionId, inquiry)));
  }

  private Inquiry.Response respond(PeerView view, String collectionId, Inquiry inquiry) {
    CollectionVersion collection = require(views, view, collectionId);
    Transaction transaction = view.transaction();
    ShownDocuments shown = shown(view, collectionId, inquiry.filter());
    Bytes position = inquiry.position();
    Transit transit =
        position == null ? pushes.apply(view, collection) : pulls(view, collectionId, position);
    RetentionPolicy policy = new RetentionRecords(transaction, collection).policy();
    Instant now = clock.instant();
    return new Inquiry.Response(
        view.sentFilter(collection).isPresent(),
        policy != null
            && policy.keepers().size() == 1
            && policy.keepers().getFirst().endsWith(view.peer().toString()),
        Copy.unmarkedUntil(transaction, collection).map(it -> Copy.ageSeconds(it, now)).orElse(0L),
        inquiry.documents().stream().map(named -> shown.describe(named, transit, now)).toList());
  }

  /** No page lists the changes that follow the departure of a document from the peer's scope. */
  private static Transit pulls(PeerView view, String collectionId, Bytes position) {
    long pulled = PulledEntries.end(position, view.transaction().log());
    return (docId, seq) ->
        seq > pulled && view.scope(collectionId).lastSharedSeq(docId) > pulled
            ? Transit.Stage.UNDERWAY
            : Transit.Stage.DONE;
  }

  private ShownDocuments shown(PeerView view, String collectionId, String filter) {
    return new ShownDocuments(view, views, require(views, view, collectionId), filter);
  }
}
