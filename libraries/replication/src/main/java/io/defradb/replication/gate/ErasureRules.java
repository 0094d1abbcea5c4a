package io.defradb.replication.gate;

import io.defradb.db.erasure.ErasurePeers.Node;
import io.defradb.db.erasure.PeerRecords;
import io.defradb.db.erasure.Receipt;
import io.defradb.libp2p.peer.PeerId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Decides with which nodes orders to erase documents and their receipts are exchanged. */
public interface ErasureRules {
  /** The rules outside a fleet, where a node remembers a limited number of the peers it has met. */
  ErasureRules OPEN = new OfKnownPeers();

  /** Returns why other nodes would ignore the orders of this node; empty if they may not. */
  String reasonAgainstIssuing(PeerId self);

  /**
   * Returns the nodes from which receipts are expected.
   *
   * @param targets the peers of replicators
   * @param lacksProtocol selects the peers that are known to lack the erasure protocol
   */
  List<Node> nodes(
      PeerRecords records,
      PeerId self,
      Collection<PeerId> targets,
      Predicate<PeerId> lacksProtocol);

  /** Returns whether a restored node asks one of the {@link #nodes} for orders. */
  boolean isSourceOfOrders(Node node);

  /** Returns the targets of replicators that must be dialled to learn of an order. */
  Collection<PeerId> dialled(Collection<PeerId> targets);

  /** Returns the maximum number of strangers that are remembered, with their receipts. */
  int strangersMax();

  /** Returns whether the position in a peer's journals is stored. */
  boolean storesPosition(PeerRecords records, PeerId peer);

  /** Returns whether a receipt that a peer delivers is stored. */
  boolean acceptsReceipt(PeerId self, PeerId peer, PeerId signer);

  /** Returns the number of documents of an order that are judged again later. */
  long countUnsettled(Receipt receipt);

  /** See {@link #OPEN}. */
  record OfKnownPeers() implements ErasureRules {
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
    public boolean isSourceOfOrders(Node node) {
      return node.blockingReason().isEmpty();
    }

    @Override
    public Collection<PeerId> dialled(Collection<PeerId> targets) {
      return targets;
    }

    @Override
    public int strangersMax() {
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
      return fleet.members().stream()
          .filter(member -> !member.peer().equals(self))
          .map(
              it ->
                  new Node(
                      it.peer().toString(), it.name(), blockingReason(it, self, lacksProtocol)))
          .toList();
    }

    private String blockingReason(
        Members.FleetNode member, PeerId self, Predicate<PeerId> lacksProtocol) {
      if (!fleet.isHub(self)) {
        return "only hubs collect receipts: run the command there";
      }
      if (member.isRevoked()) {
        return "it is revoked, and keeps its copy";
      }
      return lacksProtocol.test(member.peer()) ? Node.NOT_CAPABLE : "";
    }

    @Override
    public boolean isSourceOfOrders(Node node) {
      PeerId peer = PeerId.parse(node.peerId());
      return fleet.isHub(peer)
          && fleet.members().stream().anyMatch(it -> it.peer().equals(peer) && !it.isRevoked());
    }

    @Override
    public Collection<PeerId> dialled(Collection<PeerId> targets) {
      return List.of(); // members keep their connections by themselves
    }

    @Override
    public int strangersMax() {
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
