package io.defradb.db.erasure;

import io.defradb.db.Transaction;
import io.defradb.db.erasure.ErasureStatus.Node;
import io.defradb.db.erasure.ErasureStatus.State;
import io.defradb.db.feed.FeedConsumer;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Derives the status of orders from their receipts and from the known nodes. Not thread-safe. */
final class StatusReader {
  private final Transaction transaction;
  private final ErasureRecords records;
  private final ErasurePeers peers;
  private final List<ErasurePeers.Node> known;
  private final List<FeedConsumer> consumers;
  private final String blockingReason;

  /** {@code blockingReason} says why this node's own work is delayed; it may be empty. */
  StatusReader(
      Transaction transaction,
      ErasurePeers peers,
      List<FeedConsumer> consumers,
      String blockingReason) {
    this.transaction = transaction;
    this.records = new ErasureRecords(transaction.local());
    this.peers = peers;
    this.known = peers.nodes(transaction);
    this.consumers = consumers;
    this.blockingReason = blockingReason;
  }

  ErasureStatus read(AcceptedOrder stored) {
    ErasureOrder order = stored.order();
    String id = order.id();
    String signer = stored.signed().isOwn() ? peers.self() : stored.signed().signer();
    Map<String, Receipt> receipts = new TreeMap<>();
    records.receipts(id).forEach(it -> receipts.put(it.signer(), Receipt.decode(it.payload())));
    Receipt own = receipts.remove("");
    List<Node> nodes = new ArrayList<>();
    nodes.add(
        own == null || records.isWaiting(id)
            ? new Node(peers.self(), "this node", State.PENDING, null, blockingReason)
            : confirmed(peers.self(), "this node", own, signer));
    for (ErasurePeers.Node node : expected(receipts)) {
      Receipt receipt = receipts.get(node.peerId());
      nodes.add(
          receipt == null
              ? unconfirmed(node)
              : confirmed(node.peerId(), node.name(), receipt, signer));
    }
    return new ErasureStatus(order, signer, nodes, consumers(order, id));
  }

  /** Returns this node's peers, the senders of receipts, and their peers. */
  private List<ErasurePeers.Node> expected(Map<String, Receipt> receipts) {
    Map<String, ErasurePeers.Node> nodes = new LinkedHashMap<>();
    known.forEach(node -> nodes.put(node.peerId(), node));
    receipts.keySet().forEach(peer -> nodes.putIfAbsent(peer, ErasurePeers.Node.of(peer, true)));
    for (Receipt receipt : receipts.values()) {
      receipt
          .peers()
          .forEach(
              (peer, isCapable) -> nodes.putIfAbsent(peer, ErasurePeers.Node.of(peer, isCapable)));
    }
    nodes.remove(peers.self());
    return List.copyOf(nodes.values());
  }

  private static Node confirmed(String peer, String name, Receipt receipt, String signer) {
    if (receipt.unaccepted() == 0) {
      return new Node(peer, name, State.CONFIRMED, receipt.time(), "");
    }
    String cause =
        receipt.kept() > 0
            ? "it keeps " + receipt.kept() + " of the documents"
            : "it has no copy, but neither blocks "
                + receipt.unaccepted()
                + " of the documents nor reports their erasure to Kafka";
    return new Node(
        peer,
        name,
        receipt.kept() > 0 ? State.REJECTED : State.NO_COPY,
        receipt.time(),
        cause + ". To accept the order, run `defradb client erase trust " + signer + "` there");
  }

  private Node unconfirmed(ErasurePeers.Node node) {
    State state =
        !node.blockingReason().isEmpty()
            ? State.UNSUPPORTED
            : peers.isConnected(node.peerId()) ? State.PENDING : State.OFFLINE;
    return new Node(node.peerId(), node.name(), state, null, node.blockingReason());
  }

  private SortedMap<String, Boolean> consumers(ErasureOrder order, String id) {
    long seq = records.appliedSeq(id).orElse(Long.MAX_VALUE);
    String collection =
        transaction
            .catalog()
            .activeById(order.collectionId())
            .map(CollectionVersion::name)
            .orElse(order.collection());
    SortedMap<String, Boolean> read = new TreeMap<>();
    consumers.stream()
        .filter(consumer -> consumer.mayRead(collection))
        .forEach(consumer -> read.put(consumer.name(), consumer.readSeq() >= seq));
    return read;
  }
}
