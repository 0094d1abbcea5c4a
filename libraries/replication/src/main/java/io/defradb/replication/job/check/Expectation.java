package io.defradb.replication.job.check;

import io.defradb.db.Transaction;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.gate.check.CheckedSet;
import io.defradb.replication.gate.check.Transit;
import io.defradb.replication.job.replicator.PushesUnderway;
import io.defradb.schema.CollectionVersion;
import org.jspecify.annotations.Nullable;

/**
 * Describes which documents of one collection a peer and this node should both have.
 *
 * @param sent the filter of this node's documents that the peer should have, as JSON; empty = none
 * @param received the filter of the peer's documents that this node should have; empty = none
 */
record Expectation(Basis basis, String sent, String received) {

  /** The source of the filters. */
  enum Basis {
    /** A flow, in which this node pulls what it receives. */
    PULLING_FLOW,
    /** A flow, in which each node pushes. */
    PUSHING_FLOW,
    REPLICATOR,
    /** Nothing connects the nodes, so all that they show to each other is compared. */
    NONE
  }

  /** Returns the expectation of a flow, or else that of an operator who compares two nodes. */
  static Expectation ofFlow(PeerRules rules, PeerId peer, CollectionVersion collection) {
    return rules
        .flows()
        .flow(peer, collection)
        .map(flow ->
            new Expectation(
                flow.isPulled() ? Basis.PULLING_FLOW : Basis.PUSHING_FLOW,
                flow.sent(),
                flow.received()))
        .orElseGet(() ->
            new Expectation(
                Basis.NONE,
                rules.sharing().sentFilter(peer, collection).orElse(""),
                Sharing.UNFILTERED));
  }

  boolean isFlow() {
    return basis == Basis.PULLING_FLOW || basis == Basis.PUSHING_FLOW;
  }

  /** Returns the progress of this node's pushes. */
  Transit pushes(Transaction transaction, PeerId peer, CollectionVersion collection) {
    return new PushesUnderway(transaction, peer, collection, isFlow() ? sent : "");
  }

  /**
   * Selects the peer's documents that are most likely to equal this node's. The choice affects the
   * cost of a check, and not its result.
   */
  CheckedSet theirs(@Nullable Cid since) {
    if (basis == Basis.REPLICATOR) {
      return new CheckedSet(sent, "", since);
    }
    boolean isCovered = received.equals(sent) || received.equals(Sharing.UNFILTERED);
    return new CheckedSet(received, isCovered ? "" : sent, since);
  }
}
