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

  Map<String, List<Problem>> listed() {
    return database.read(
        transaction -> PeerEntries.PROBLEMS.all(transaction.local(), peer, ProblemCodec::decode));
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
    ConflictRetry.OWN.commit(
        database,
        transaction -> {
          LocalState local = transaction.local();
          if (ReplicatorStore.read(local, peer) != null) {
            PeerEntries.UNAPPLIED.add(local, peer, unapplied);
            PeerEntries.UNAPPLIED.remove(local, peer, applied);
            listed.forEach((name, problems) -> put(local, name, problems));
          }
        });
  }

  private void put(LocalState local, String name, List<Problem> problems) {
    if (problems.isEmpty()) {
      PeerEntries.PROBLEMS.remove(local, peer, List.of(name));
    } else {
      PeerEntries.PROBLEMS.put(local, peer, name, ProblemCodec.encode(problems));
    }
  }
}
