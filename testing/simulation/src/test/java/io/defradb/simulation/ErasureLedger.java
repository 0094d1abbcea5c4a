package io.defradb.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.erasure.ErasureStatus;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.replication.testing.SimulatedNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Records the erasures of a simulation, and checks that no erased document stays or returns. */
final class ErasureLedger {
  private final String collection;
  private final Map<SimulatedNode, Set<DocId>> ordered = new HashMap<>();
  private final Map<SimulatedNode, Set<DocId>> seen = new HashMap<>();

  ErasureLedger(String collection) {
    this.collection = collection;
  }

  void order(SimulatedNode node, DocId docId) {
    node.erasures().order(collection, List.of(docId.text()), Principal.ANONYMOUS, true);
    ordered.computeIfAbsent(node, any -> new HashSet<>()).add(docId);
    seen.computeIfAbsent(node, any -> new HashSet<>()).add(docId);
  }

  /** Fails if a node shows a document whose erasure its log has reported. */
  void follow(SimulatedNode node) {
    Set<DocId> erased = seen.computeIfAbsent(node, any -> new HashSet<>());
    node.replica().log(0).stream()
        .filter(entry -> entry.kind() == LogEntry.Kind.ERASURE)
        .forEach(entry -> erased.add(entry.docId()));
    try (Transaction transaction = node.replica().database().begin(true)) {
      assertThat(erased)
          .as("erased on %s", node.name())
          .noneMatch(docId -> transaction.commits().heads(docId).isPresent());
    }
  }

  /** Notes the restore of a device, which loses its orders that the hub lacks. */
  void restart(SimulatedNode device, SimulatedNode hub) {
    ordered.getOrDefault(device, new HashSet<>()).retainAll(seen.getOrDefault(hub, Set.of()));
    seen.remove(device);
  }

  /** Returns whether the hub has the orders of all nodes, and reports each order as complete. */
  boolean isSettled(SimulatedNode hub, List<SimulatedNode> nodes) {
    return orders(hub).stream().allMatch(ErasureStatus::isComplete)
        && nodes.stream()
            .allMatch(
                node ->
                    documents(hub).containsAll(documents(node))
                        && orders(node).stream()
                            .allMatch(
                                it -> it.nodes().get(0).state() != ErasureStatus.State.PENDING)
                        && hasNone(node, documents(hub)));
  }

  private static boolean hasNone(SimulatedNode node, Set<DocId> erased) {
    return node.replica().log(0).stream()
        .noneMatch(
            entry -> entry.kind() == LogEntry.Kind.DOCUMENT && erased.contains(entry.docId()));
  }

  /** Checks that no order was lost and that no node has an erased document; returns these. */
  Set<DocId> check(SimulatedNode hub, List<SimulatedNode> nodes) {
    Set<DocId> erased = documents(hub);
    ordered.values().forEach(own -> assertThat(erased).as("orders at the hub").containsAll(own));
    for (SimulatedNode node : nodes) {
      seen.computeIfAbsent(node, any -> new HashSet<>()).addAll(erased);
      follow(node);
    }
    return erased;
  }

  private static List<ErasureStatus> orders(SimulatedNode node) {
    return node.erasures().list("", Integer.MAX_VALUE);
  }

  private static Set<DocId> documents(SimulatedNode node) {
    return orders(node).stream()
        .flatMap(status -> status.order().docIds().stream())
        .collect(Collectors.toCollection(HashSet::new));
  }
}
