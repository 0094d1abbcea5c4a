package io.defradb.replication.gate;

import io.defradb.db.Transaction;
import io.defradb.db.erasure.ErasurePeers.Node;
import io.defradb.db.erasure.OrderTraces;
import io.defradb.db.erasure.PeerRecords;
import io.defradb.db.erasure.Receipt;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.scope.Scopes;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Decides with which nodes orders to erase documents and their receipts are exchanged. */
public interface ErasureRules {
  /** The rules outside a fleet, where a node remembers a limited number of the peers it has met. */
  ErasureRules OPEN = new OfKnownPeers(peer -> true);

  /** Returns why other nodes would ignore the orders of this node; empty if they may not. */
  String reasonAgainstIssuing(PeerId self);

  /**
   * Returns all other nodes that this node knows.
   *
   * @param targets the peers of replicators
   * @param lacksProtocol selects the peers that are known to lack the erasure protocol
   */
  List<Node> nodes(
      PeerRecords records,
      PeerId self,
      Collection<PeerId> targets,
      Predicate<PeerId> lacksProtocol);

  /** Returns whether this node stores when a peer was connected. */
  boolean remembers(PeerId self, PeerId peer);

  /**
   * Returns the IDs of the peers that may have had documents of an order.
   *
   * @param connected the IDs of the connected peers that this node {@link #remembers}
   * @param targets the peers of replicators
   */
  Set<String> holders(
      Transaction transaction,
      Scopes scopes,
      OrderTraces traces,
      Set<String> connected,
      Collection<PeerId> targets);

  /** Returns whether a restored node asks one of the {@link #nodes} for orders. */
  boolean isSourceOfOrders(Node node);

  /** Returns the targets of replicators that must be dialled to learn of an order. */
  Collection<PeerId> dialled(Collection<PeerId> targets);

  /** Returns the maximum number of receipts of one order; 0 = none. */
  int receiptsMax();

  /** Returns whether the position in a peer's journals is stored. */
  boolean storesPosition(PeerRecords records, PeerId peer);

  /** Returns whether a receipt that a peer delivers is stored. */
  boolean acceptsReceipt(PeerId self, PeerId peer, PeerId signer);

  /** Returns the number of documents of an order that are judged again later. */
  long countUnsettled(Receipt receipt);

  /** See {@link #OPEN}. A peer that is not admitted gets no document, so no order awaits it. */
  record OfKnownPeers(Predicate<PeerId> isAdmitted) implements ErasureRules {
    @Override
    public String reasonAgainstIssuing(PeerId self) {
      return "";
    }

    @Override
    public List<Node> nodes(
        PeerRecords records,
        PeerId self,
        Collection<PeerId> targets,
        Predicate<PeerId> lacksProtocol) {
      Map<String, Boolean> known = records.known();
      targets.forEach(peer -> known.putIfAbsent(peer.toString(), true));
      return known.entrySet().stream().map(it -> Node.of(it.getKey(), it.getValue())).toList();
    }

    @Override
    public boolean remembers(PeerId self, PeerId peer) {
      return isAdmitted.test(peer);
    }

    /**
     * Any connected peer can fetch a document. A document that this node has not had may be on any
     * peer, and a target without a known contact may have been connected before contacts were
     * recorded.
     */
    @Override
    public Set<String> holders(
        Transaction transaction,
        Scopes scopes,
        OrderTraces traces,
        Set<String> connected,
        Collection<PeerId> targets) {
      var records = new PeerRecords(transaction.local());
      Set<String> holders = new TreeSet<>(connected);
      holders.addAll(traces.senders());
      holders.addAll(records.connectedSince(traces.hasOthers() ? 0 : traces.firstSeq()));
      targets.stream()
          .map(PeerId::toString)
          .filter(id -> !records.isKnown(id))
          .forEach(holders::add);
      return holders;
    }

    @Override
    public boolean isSourceOfOrders(Node node) {
      return node.blockingReason().isEmpty();
    }

    @Override
    public Collection<PeerId> dialled(Collection<PeerId> targets) {
      return targets;
    }

    @Override
    public int receiptsMax() {
      return PeerRecords.KNOWN_MAX;
    }

    @Override
    public boolean storesPosition(PeerRecords records, PeerId peer) {
      return records.isKnown(peer.toString());
    }

    @Override
    public boolean acceptsReceipt(PeerId self, PeerId peer, PeerId signer) {
      return true;
    }

    @Override
    public long countUnsettled(Receipt receipt) {
      return receipt.kept();
    }
  }

  /** The rules in a fleet, where hubs issue the orders and collect the receipts. */
  record OfFleet(Members fleet) implements ErasureRules {
    private static final String FORGET =
        ". When its store is destroyed, run `defradb client erase forget` with its peer ID";

    @Override
    public String reasonAgainstIssuing(PeerId self) {
      return fleet.isHub(self)
          ? ""
          : "in a fleet only a hub can order an erasure: run the command there";
    }

    @Override
    public List<Node> nodes(
        PeerRecords records,
        PeerId self,
        Collection<PeerId> targets,
        Predicate<PeerId> lacksProtocol) {
      Map<String, Node> nodes = new LinkedHashMap<>();
      for (Members.FleetNode member : fleet.members()) {
        String id = member.peer().toString();
        String reason = blockingReason(member, self, lacksProtocol);
        nodes.put(id, new Node(id, member.name(), reason, member.hasLeft()));
      }
      if (fleet.isHub(self)) { // the peers from the time before the fleet
        String reason = "it is not a member of the fleet, and keeps its copy" + FORGET;
        records
            .known()
            .keySet()
            .forEach(id -> nodes.putIfAbsent(id, new Node(id, "", reason, true)));
      }
      nodes.remove(self.toString());
      return List.copyOf(nodes.values());
    }

    private String blockingReason(
        Members.FleetNode member, PeerId self, Predicate<PeerId> lacksProtocol) {
      if (!fleet.isHub(self)) {
        return "only hubs collect receipts: run the command there";
      }
      if (member.hasLeft()) {
        return "it is revoked or no longer listed, and keeps its copy" + FORGET;
      }
      return lacksProtocol.test(member.peer()) ? Node.NOT_CAPABLE : "";
    }

    /** The hubs know what all members may get from hubs, but not which devices have met. */
    @Override
    public boolean remembers(PeerId self, PeerId peer) {
      return !fleet.isHub(self) && !fleet.isHub(peer);
    }

    @Override
    public Set<String> holders(
        Transaction transaction,
        Scopes scopes,
        OrderTraces traces,
        Set<String> connected,
        Collection<PeerId> targets) {
      if (traces.documents().isEmpty()) {
        return Set.of();
      }
      Set<String> neighbours = new TreeSet<>(connected);
      neighbours.addAll(new PeerRecords(transaction.local()).connectedSince(traces.firstSeq()));
      Set<String> holders = traces.senders();
      holders.addAll(fleet.holders(transaction, scopes, traces, neighbours));
      return holders;
    }

    @Override
    public boolean isSourceOfOrders(Node node) {
      return fleet.isHub(PeerId.parse(node.peerId()));
    }

    @Override
    public Collection<PeerId> dialled(Collection<PeerId> targets) {
      return List.of(); // members keep their connections by themselves
    }

    @Override
    public int receiptsMax() {
      return 0;
    }

    @Override
    public boolean storesPosition(PeerRecords records, PeerId peer) {
      return true;
    }

    @Override
    public boolean acceptsReceipt(PeerId self, PeerId peer, PeerId signer) {
      return fleet.isHub(self) && (signer.equals(peer) || fleet.isHub(peer));
    }

    @Override
    public long countUnsettled(Receipt receipt) {
      return receipt.unaccepted(); // the hub that has signed the order may not be known yet
    }
  }
}
