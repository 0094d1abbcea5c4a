package io.defradb.replication.job.replicator;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.LocalState;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.problem.ProblemCodec;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Persists the problems of one replicator, see {@link PeerEntries}. */
record ProblemStore(Database database, PeerId peer) {

  /** Returns at most {@code max} unapplied names after {@code last}. */
  List<String> unapplied(String last, int max) {
    return database.read(
        transaction -> PeerEntries.UNAPPLIED.names(transaction.local(), peer, last, max));
  }

  int countUnapplied() {
    return database.read(transaction -> PeerEntries.UNAPPLIED.count(transaction.local(), peer));
  }

  /** Returns a list of problems by their names. */
  Map<String, List<Problem>> read(PeerEntries list) {
    return database.read(transaction -> list.all(transaction.local(), peer, ProblemCodec::decode));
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
    write(
        local -> {
          PeerEntries.UNAPPLIED.add(local, peer, unapplied);
          PeerEntries.UNAPPLIED.remove(local, peer, applied);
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

  private void put(LocalState local, PeerEntries list, Map<String, List<Problem>> changes) {
    changes.forEach(
        (name, problems) -> {
          if (problems.isEmpty()) {
            list.remove(local, peer, List.of(name));
          } else {
            list.put(local, peer, name, ProblemCodec.encode(problems));
          }
        });
  }
}
