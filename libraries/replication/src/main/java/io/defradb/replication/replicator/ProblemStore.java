package io.defradb.replication.replicator;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.Transaction;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.Problem;
import io.defradb.replication.problem.ProblemCodec;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Persists the problems of one replicator in the node's local state. A name is a DocID, or a
 * collection ID for the collection's own commits.
 *
 * <pre>
 * 'u' | peer ID text | 00 | name -> empty: the peer has stored the commits and does not show them
 * 'p' | peer ID text | 00 | name -> the listed problems ({@link ProblemCodec})
 * </pre>
 */
record ProblemStore(Database database, PeerId peer) {
  static byte[] unshownPrefix(PeerId peer) {
    return key('u', peer, "");
  }

  static byte[] listedPrefix(PeerId peer) {
    return key('p', peer, "");
  }

  /** Returns at most {@code max} unshown names after {@code last}. */
  List<String> unshown(String last, int max) {
    try (Transaction transaction = database.begin(true)) {
      return transaction
          .local()
          .list(Space.REPLICATOR, unshownPrefix(peer), key('u', peer, last + '\0'), max)
          .stream()
          .map(ProblemStore::name)
          .toList();
    }
  }

  int countUnshown() {
    try (Transaction transaction = database.begin(true)) {
      return transaction.local().count(Space.REPLICATOR, unshownPrefix(peer));
    }
  }

  Map<String, List<Problem>> listed() {
    Map<String, List<Problem>> listed = new TreeMap<>();
    try (Transaction transaction = database.begin(true)) {
      transaction
          .local()
          .list(Space.REPLICATOR, listedPrefix(peer))
          .forEach(
              entry -> listed.put(name(entry), ProblemCodec.decode(Bytes.wrap(entry.value()))));
    }
    return listed;
  }

  /**
   * Stores changes, unless the replicator was removed.
   *
   * @param listed the new problems by name; an empty list removes them
   */
  void change(
      Collection<String> unshown, Collection<String> shown, Map<String, List<Problem>> listed) {
    if (unshown.isEmpty() && shown.isEmpty() && listed.isEmpty()) {
      return;
    }
    ConflictRetry.OWN.execute(
        () -> {
          try (Transaction transaction = database.begin(false)) {
            LocalState local = transaction.local();
            if (ReplicatorStore.read(local, peer) != null) {
              unshown.forEach(
                  name -> local.put(Space.REPLICATOR, key('u', peer, name), new byte[0]));
              shown.forEach(name -> local.delete(Space.REPLICATOR, key('u', peer, name)));
              listed.forEach((name, problems) -> put(local, key('p', peer, name), problems));
              transaction.commit();
            }
          }
        });
  }

  private static void put(LocalState local, byte[] key, List<Problem> problems) {
    if (problems.isEmpty()) {
      local.delete(Space.REPLICATOR, key);
    } else {
      local.put(Space.REPLICATOR, key, ProblemCodec.encode(problems).unsafeArray());
    }
  }

  private static String name(LocalState.Entry entry) {
    String key = new String(entry.key(), StandardCharsets.US_ASCII);
    return key.substring(key.indexOf('\0') + 1);
  }

  private static byte[] key(char kind, PeerId peer, String name) {
    return (kind + peer.toString() + '\0' + name).getBytes(StandardCharsets.US_ASCII);
  }
}
