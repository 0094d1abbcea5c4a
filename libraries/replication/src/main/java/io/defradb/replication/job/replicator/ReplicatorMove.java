package io.defradb.replication.job.replicator;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.local.GroupedTable;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Lets a peer's replicator continue where that of another peer has stopped. The caller must find
 * out separately which of the earlier commits the new peer lacks. A move that a crash has
 * interrupted can be repeated.
 */
public record ReplicatorMove(Database database, Replicators replicators) {
  /**
   * Moves collections, without starting the new replicator. If the new peer has a replicator
   * already, it keeps its own progress.
   */
  public void move(PeerId from, PeerAddresses to, Set<String> collectionIds) {
    Set<String> ids = new TreeSet<>(collectionIds);
    try (Transaction snapshot = database.begin(true)) {
      ReplicatorState source = ReplicatorStore.read(snapshot.local(), from);
      if (source == null) {
        return;
      }
      ids.retainAll(source.collectionIds());
      if (ids.isEmpty()) {
        return;
      }
      ids.forEach(id -> SentDocuments.copy(database, snapshot.local(), from, to.id(), id));
      ReplicatorState moved = select(source, to, ids);
      copy(PeerEntries.PENDING, snapshot, from, to.id()); // the documents keep their ages
      copy(PeerEntries.LOST_WRITES, snapshot, from, to.id()); // no later push reports them again
      new ReplicatorStore(database)
          .change(
              to.id(),
              known -> known == null ? moved : known,
              ReplicatorStore.unconfirmed(snapshot.local(), from),
              Set.of());
    }
    replicators.removeIf(from, ids::contains);
    SentDocuments.remove(database, from, ids);
  }

  private <V> void copy(
      GroupedTable<PeerId, String, V> list, Transaction snapshot, PeerId from, PeerId to) {
    Map<String, V> entries = list.of(from).all(snapshot.local());
    ConflictRetry.OWN.commit(
        database, it -> entries.forEach((name, value) -> list.of(to).put(it.local(), name, value)));
  }

  private static ReplicatorState select(ReplicatorState source, PeerAddresses to, Set<String> ids) {
    var backfill = new TreeMap<>(source.backfill());
    var filters = new TreeMap<>(source.filters());
    backfill.keySet().retainAll(ids);
    filters.keySet().retainAll(ids);
    ReplicatorState moved =
        ReplicatorChanges.withAdded(
                ReplicatorState.empty(source.since(), source.cursor()), to, ids, List.of())
            .withBackfill(backfill)
            .withFilters(filters);
    for (String id : ids) {
      moved = moved.withPosition(Set.of(id), source.position(id));
    }
    return moved;
  }
}
