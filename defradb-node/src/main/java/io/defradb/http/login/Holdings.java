package io.defradb.http.login;

import io.defradb.acp.NodeAccess;
import io.defradb.acp.RightsStore;
import io.defradb.db.Transaction;
import io.defradb.db.txn.SnapshotAccessStore;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Lists and ends what principals hold on a node besides their credentials: granted roles, relations
 * to the node, and relationships to documents.
 */
public record Holdings(LoginStore store, Transaction transaction) {
  /** Returns the actors of each relation to the node, including {@code owner}. */
  public SortedMap<String, List<String>> nodeActors() {
    return transaction
        .nodeAccess()
        .actors(prefix -> {
          List<byte[]> keys = new ArrayList<>();
          new SnapshotAccessStore(transaction.local())
              .forEach(prefix, (key, value) -> keys.add(key));
          return keys;
        });
  }

  /**
   * Describes the roles and the relations to the node that are granted to exactly this principal.
   */
  public List<String> onNode(String principal) {
    return Stream.concat(
            store.granted(principal).stream().map(role -> "the role " + role),
            transaction.nodeAccess().relationsOf(principal).keySet().stream()
                .map(relation -> "the relationship " + relation))
        .toList();
  }

  /** Ends and returns what {@link #onNode} describes. */
  public List<String> endOnNode(String principal) {
    List<String> ended = onNode(principal);
    store.granted(principal).forEach(role -> store.withdraw(role, principal));
    NodeAccess node = transaction.nodeAccess();
    node.relationsOf(principal).keySet().forEach(relation -> node.end(relation, principal));
    return ended;
  }

  /**
   * Counts a principal's relationships to documents, including ownerships. It scans all of them.
   */
  public long countOnDocuments(String principal) {
    RightsStore rights = transaction.rights();
    Set<CollectionVersion.Policy> seen = new HashSet<>();
    return transaction.catalog().active().stream()
        .filter(it -> rights.governs(it) && seen.add(it.policy()))
        .mapToLong(it -> rights.countHeld(it, principal))
        .sum();
  }
}
