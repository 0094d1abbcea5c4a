package io.defradb.replication.job.replicator;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.libp2p.peer.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Keeps a restored store from pushing what a later state of that store no longer pushes. */
public final class RestoredReplicators {
  private RestoredReplicators() {}

  /**
   * Removes the replicators and collections that were removed since, and describes each difference.
   */
  public static List<String> restrict(Database restored, Transaction newer) {
    var store = new ReplicatorStore(restored);
    Map<PeerId, ReplicatorState> later = ReplicatorStore.all(newer.local());
    List<String> ended = new ArrayList<>();
    store
        .all()
        .forEach((peer, state) -> {
          ReplicatorState next = later.get(peer);
          ReplicatorState left =
              next == null || (state.isTrusted() && !next.isTrusted())
                  ? null
                  : ReplicatorChanges.without(
                      state,
                      id ->
                          !next.collectionIds().contains(id)
                              || (next.filters().containsKey(id)
                                  && !Objects.equals(
                                      next.filters().get(id), state.filters().get(id))),
                      docId -> !next.docIds().contains(docId));
          if (left == null
              || !left.collectionIds().equals(state.collectionIds())
              || !left.docIds().equals(state.docIds())) {
            store.change(peer, known -> left);
            Set<String> lost = new TreeSet<>(state.collectionIds());
            if (left != null) {
              lost.removeAll(left.collectionIds());
            }
            SentDocuments.remove(restored, peer, lost);
            ended.add((left == null ? "the" : "a part of the") + " replicator to " + peer);
          }
        });
    return ended;
  }
}
