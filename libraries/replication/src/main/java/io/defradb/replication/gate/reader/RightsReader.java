package io.defradb.replication.gate.reader;

import io.defradb.db.UnloggedRights;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.Offer;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.gate.PeerView;
import io.defradb.replication.gate.RightsEntry;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** Reads the rights that are offered to peers. Thread-safe and non-blocking. */
public final class RightsReader {
  private final KnownRights known;
  private final Listener listener;

  /** Learns of the peers that have read all rights. */
  @FunctionalInterface
  public interface Listener {
    /**
     * Reports that a peer has read the offers with this hash, up to the log entry {@code seq} and
     * the stamp {@code unlogged} of {@link UnloggedRights}.
     */
    void caughtUp(PeerId peer, Bytes offers, long seq, long unlogged);
  }

  public RightsReader(KnownRights known, Listener listener) {
    this.known = known;
    this.listener = listener;
  }

  /**
   * Returns the rights of named documents, and records the copies that the caller takes as a
   * reader.
   */
  public CompletionStage<RightsPage> lookUp(
      PeerAccess caller, String collectionId, List<DocId> docIds) {
    return caller
        .read(view ->
            view
                .collection(collectionId)
                .filter(it -> it.policy() != null && !view.transaction().access().isExternal())
                .stream()
                .flatMap(collection -> docIds.stream().filter(view.rights(collection)::isNewReader))
                .toList())
        .thenCompose(copies ->
            copies.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : caller.readAs(
                    null,
                    view -> {
                      known.recordCopies(view.peer(), collectionId, copies);
                      return copies;
                    }))
        .thenCompose(recorded ->
            read(
                caller,
                (view, offers) ->
                    new RightsPageBuilder(view, known, offers).lookup(collectionId, docIds)));
  }

  /**
   * Returns the rights that have changed after a position. It records the caller's copies, so that
   * revocations still reach it after its trusted replicator has ended.
   */
  public CompletionStage<RightsPage> changes(
      PeerAccess caller, List<String> collectionIds, Bytes position) {
    return read(
        caller,
        (view, offers) -> {
          var requested = new TreeMap<>(offers);
          requested.keySet().retainAll(collectionIds);
          RightsPage page = new RightsPageBuilder(view, known, requested).changes(position);
          for (Offer offer : requested.values()) {
            String id = offer.collection().collectionId();
            known.recordCopies(
                view.peer(),
                id,
                page.entries().stream()
                    .filter(entry -> entry.collectionId().equals(id))
                    .map(RightsEntry::docId)
                    .filter(view.rights(offer.collection())::isUnrecorded)
                    .toList());
          }
          if (!page.isMore()) {
            listener.caughtUp(
                view.peer(),
                Offer.hash(offers.values()),
                view.version().seq(),
                new UnloggedRights(view.transaction()).last());
          }
          return page;
        });
  }

  private CompletionStage<RightsPage> read(
      PeerAccess caller, BiFunction<PeerView, SortedMap<String, Offer>, RightsPage> task) {
    boolean wasRecording = known.isRecording();
    return caller
        .read(view -> {
          SortedMap<String, Offer> offers = view.rightsOffers();
          if (wasRecording || offers.isEmpty()) {
            return CompletableFuture.completedFuture(task.apply(view, offers));
          }
          known.recordRevocations(); // before the next snapshot, so that no revocation is missed
          return read(caller, task);
        })
        .thenCompose(page -> page);
  }
}
