package io.defradb.replication.job.replicator;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.LocalState;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.Problem;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Persists the problems of one replicator, see {@link PeerEntries}. */
record ProblemStore(Database database, PeerId peer) {

  /** Returns at most {@code max} unapplied names after {@code last}. */
  List<String> unapplied(String last, int max) {
    return database.read(
        transaction -> PeerEntries.UNAPPLIED.of(peer).keys(transaction.local(), last, max));
  }

  int countUnapplied() {
    return database.read(transaction -> PeerEntries.UNAPPLIED.of(peer).count(transaction.local()));
  }

  /** Returns a list of problems by their names. */
  Map<String, List<Problem>> read(GroupedTable<PeerId, String, List<Problem>> list) {
    return database.read(transaction -> new TreeMap<>(list.of(peer).all(transaction.local())));
  }

  /** Stores lost writes by DocID, unless the replicator was removed. An empty list removes one. */
  void changeLostWrites(Map<String, List<Problem>> changes) {
    if (!changes.isEmpty()) {
      write(local -> put(local, PeerEntries.LOST_WRITES, changes));
    }
  }

  /**
   * Stores changes, unless the replicator was removed.
   *
   * @param listed the new problems by name; an empty list removes them
   */
  void change(
      Collection<String> unapplied, Collection<String> applied, Map<String, List<Problem>> listed) {
    if (unapplied.isEmpty() && applied.isEmpty() && listed.isEmpty()) {
      return;
    }
    write(local -> {
      PeerEntries.UNAPPLIED.of(peer).putAll(local, unapplied, true);
      PeerEntries.UNAPPLIED.of(peer).deleteAll(local, applied);
      put(local, PeerEntries.PROBLEMS, listed);
    });
  }

  private void write(Consumer<LocalState> change) {
    ConflictRetry.OWN.commit(
        database,
        transaction -> {
          if (ReplicatorStore.read(transaction.local(), peer) != null) {
            change.accept(transaction.local());
          }
        });
  }

  private void put(
      LocalState local,
      GroupedTable<PeerId, String, List<Problem>> list,
      Map<String, List<Problem>> changes) {
    changes.forEach((name, problems) -> {
      if (problems.isEmpty()) {
        list.of(peer).delete(local, name);
      } else {
        list.of(peer).put(local, name, problems);
      }
    });
  }
}
