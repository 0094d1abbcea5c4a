package io.defradb.replication.job.replicator;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Transaction;
import io.defradb.db.local.LocalState;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.Views;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the scopes by which a replicator has withheld documents, and pushes a collection again
 * when its scope changes. They are stored as {@link PeerEntries#SCOPES}. Thread-safe.
 */
final class PushedScopes {
  private final ReplicatorStore store;
  private final Views views;
  private final PeerId peer;

  /** The stored filters by collection ID; {@code null} until they are read. */
  private volatile @Nullable Map<String, String> stored;

  PushedScopes(ReplicatorStore store, Views views, PeerId peer) {
    this.store = store;
    this.views = views;
    this.peer = peer;
  }

  /** Stores the current scopes. Call it while the peer is connected, before a batch is read. */
  synchronized void update() {
    Map<String, String> before = stored;
    Map<String, String> now = new HashMap<>();
    try (Transaction transaction = store.database().begin(true)) {
      before = before == null ? PeerEntries.SCOPES.of(peer).all(transaction.local()) : before;
      for (CollectionVersion collection : transaction.catalog().active()) {
        Scope scope = views.of(transaction, peer).scope(collection.collectionId());
        if (!scope.isWhole()) {
          now.put(collection.collectionId(), scope.filter());
        }
      }
    }
    if (!now.equals(before)) {
      store.beforeChange().accept(peer);
      Map<String, String> changed = new HashMap<>(before);
      changed.entrySet().removeAll(now.entrySet());
      if (!changed.isEmpty()) {
        store.change(
            peer,
            state -> state == null ? null : state.restartBackfill(changed.keySet()),
            store.find(peer).map(ReplicatorState::docIds).orElseGet(TreeSet::new),
            Set.of());
      }
      ConflictRetry.OWN.commit(store.database(), it -> write(it.local(), changed.keySet(), now));
    }
    stored = now;
  }

  /** Throws BUSY if a scope has changed since {@link #update}, so that no document is skipped. */
  void requireStored(String collectionId, Scope scope) {
    Map<String, String> known = stored;
    if (!scope.isWhole() && (known == null || !scope.filter().equals(known.get(collectionId)))) {
      throw new DefraException(ErrorCode.BUSY, "the rights of the peer have changed");
    }
  }

  private void write(LocalState local, Set<String> removed, Map<String, String> filters) {
    PeerEntries.SCOPES.of(peer).deleteAll(local, removed);
    filters.forEach((id, filter) -> PeerEntries.SCOPES.of(peer).put(local, id, filter));
  }
}
