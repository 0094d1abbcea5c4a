package io.defradb.db.erasure;

import io.defradb.db.Transaction;
import io.defradb.db.erasure.ErasureStatus.Node;
import io.defradb.db.erasure.ErasureStatus.State;
import io.defradb.db.feed.DeliveryReport;
import io.defradb.db.feed.FeedConsumer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Derives the status of orders from their receipts and from the known nodes. Not thread-safe. */
final class StatusReader {
  private static final String UNKNOWN_MEMBERS =
      "this hub was restored, so it cannot name a device that has joined after the backup and has not connected since. Compare `defradb fleet status` with your list of devices";
  private static final int EXPORTS_SHOWN_MAX = 10;

  private final Transaction transaction;
  private final ErasureRecords records;
  private final ErasurePeers peers;
  private final Map<String, ErasurePeers.Node> known = new LinkedHashMap<>();
  private final OrderHolders holders;
  private final Map<String, Long> forgotten;
  private final List<FeedConsumer> consumers;
  private final UnaryOperator<String> blockingReason;
  private final OtherCopies copies;

  /** Is read for the first confirmed order. */
  private @Nullable Map<Path, Instant> exports;

  /**
   * {@code blockingReason} says why this node's own work on an order is delayed; it may be empty.
   */
  StatusReader(
      Transaction transaction,
      ErasurePeers peers,
      List<FeedConsumer> consumers,
      UnaryOperator<String> blockingReason,
      OtherCopies copies) {
    this.copies = copies;
    this.transaction = transaction;
    this.records = new ErasureRecords(transaction.local());
    this.peers = peers;
    peers.nodes(transaction).forEach(node -> known.put(node.peerId(), node));
    this.holders = new OrderHolders(transaction, peers, known.values());
    this.forgotten = new PeerRecords(transaction.local()).forgotten();
    this.consumers = consumers;
    this.blockingReason = blockingReason;
  }

  ErasureStatus read(AcceptedOrder stored) {
    ErasureOrder order = stored.order();
    String id = order.id();
    String signer = stored.signed().isOwn() ? peers.self() : stored.signed().signer();
    Map<String, Receipt> receipts = holders.receipts(id);
    Receipt own = receipts.remove("");
    List<Node> nodes = new ArrayList<>();
    Node self =
        own == null || records.isWaiting(id)
            ? new Node(peers.self(), "this node", State.PENDING, null, blockingReason.apply(id))
            : confirmed(peers.self(), "this node", own, signer);
    if (isForAnotherCollection(order)) {
      self = withDetail(self, withoutEffect(order));
    } else if (self.detail().isEmpty() && peers.mayLackMembers()) {
      self = withDetail(self, UNKNOWN_MEMBERS);
    }
    nodes.add(withExports(self));
    long appliedSeq = records.appliedSeq(id).orElse(Long.MAX_VALUE);
    for (ErasurePeers.Node node : others(stored, own, receipts)) {
      Receipt receipt = receipts.get(node.peerId());
      Node found =
          receipt == null
              ? unconfirmed(node)
              : confirmed(node.peerId(), node.name(), receipt, signer);
      nodes.add(
          !found.state().isSettled() && isForgotten(node, appliedSeq)
              ? new Node(
                  node.peerId(),
                  node.name(),
                  State.FORGOTTEN,
                  null,
                  "it may still have a copy, and so may the topics of its source connectors")
              : found);
    }
    List<TopicReceipt> ownTopics = TopicReceipt.of(transaction, order);
    List<ErasureStatus.Topic> topics = new ArrayList<>();
    ownTopics.forEach(it -> topics.add(topic(peers.self(), it, it.detail())));
    receipts.forEach((peer, receipt) -> topics.addAll(topicsOf(peer, receipt, appliedSeq)));
    String collection = TopicReceipt.collectionName(transaction, order);
    return new ErasureStatus(
        order, signer, nodes, consumers(collection, appliedSeq, ownTopics), topics);
  }

  private boolean isForAnotherCollection(ErasureOrder order) {
    return transaction
        .catalog()
        .activeByName(order.collection())
        .filter(it -> !it.collectionId().equals(order.collectionId()))
        .isPresent();
  }

  private static String withoutEffect(ErasureOrder order) {
    return "its collection "
        + order.collection()
        + " has another ID than the order's, so documents that were moved or imported into it"
        + " have other DocIDs, and stay. Erase them by a filter";
  }

  /** Adds the exports from before this node's receipt that the order has not waited for. */
  private Node withExports(Node self) {
    Instant confirmed = self.time();
    if (confirmed == null) {
      return self;
    }
    if (exports == null) {
      exports = copies.exportsElsewhere();
    }
    List<String> earlier =
        exports.entrySet().stream()
            .filter(export -> !export.getValue().isAfter(confirmed))
            .map(export -> export.getKey().toString())
            .toList();
    if (earlier.isEmpty()) {
      return self;
    }
    int more = earlier.size() - EXPORTS_SHOWN_MAX;
    return withDetail(
        self,
        (self.detail().isEmpty() ? "" : self.detail() + "; ")
            + "the order does not cover exports outside the node's folder. Delete these if they have the documents: "
            + String.join(", ", more > 0 ? earlier.subList(0, EXPORTS_SHOWN_MAX) : earlier)
            + (more > 0 ? " and " + more + " more" : ""));
  }

  private static Node withDetail(Node self, String detail) {
    return new Node(self.peerId(), self.name(), self.state(), self.time(), detail);
  }

  /** Returns the other nodes that may have had the documents, the known nodes first. */
  private List<ErasurePeers.Node> others(
      AcceptedOrder stored, @Nullable Receipt own, Map<String, Receipt> receipts) {
    Map<String, Boolean> isCapable = new HashMap<>(own == null ? Map.of() : own.peers());
    receipts.values().forEach(receipt -> receipt.peers().forEach(isCapable::putIfAbsent));
    Set<String> found = holders.of(stored, receipts);
    found.remove(peers.self());
    List<ErasurePeers.Node> nodes = new ArrayList<>();
    known.values().stream().filter(node -> found.contains(node.peerId())).forEach(nodes::add);
    found.stream()
        .filter(peer -> !known.containsKey(peer))
        .forEach(peer -> nodes.add(ErasurePeers.Node.of(peer, isCapable.getOrDefault(peer, true))));
    return nodes;
  }

  /** A peer that is still in use stays forgotten only for the orders that existed at that time. */
  private boolean isForgotten(ErasurePeers.Node node, long appliedSeq) {
    Long seq = forgotten.get(node.peerId());
    return seq != null
        && (appliedSeq <= seq || node.hasLeft() || !known.containsKey(node.peerId()));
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

  /** Returns the topics of another node, unless the operator has stopped waiting for it. */
  private List<ErasureStatus.Topic> topicsOf(String peer, Receipt receipt, long appliedSeq) {
    if (isForgotten(known.getOrDefault(peer, ErasurePeers.Node.of(peer, true)), appliedSeq)) {
      return List.of();
    }
    String place =
        " at the connector's node. If that node is gone, run `defradb client erase forget "
            + peer
            + "`";
    return receipt.topics().stream()
        .map(it -> topic(peer, it, it.isSettled() ? "" : it.detail() + place))
        .toList();
  }

  private static ErasureStatus.Topic topic(String peer, TopicReceipt topic, String detail) {
    return new ErasureStatus.Topic(
        peer, topic.connector(), topic.topic(), topic.isSettled(), detail);
  }

  private SortedMap<String, Boolean> consumers(
      String collection, long seq, List<TopicReceipt> topics) {
    SortedMap<String, Boolean> read = new TreeMap<>();
    consumers.stream()
        .filter(consumer -> consumer.mayRead(collection))
        .forEach(consumer ->
            read.put(
                consumer.name(),
                consumer.readSeq() >= seq || hasPublished(consumer.report(), topics)));
    return read;
  }

  /**
   * Returns whether a consumer belongs to a connector whose topics are settled. Without heartbeats,
   * its lease stays at the offset of its least busy collection or shard.
   */
  private boolean hasPublished(@Nullable DeliveryReport report, List<TopicReceipt> topics) {
    if (report == null) {
      return false;
    }
    List<TopicReceipt> own =
        topics.stream().filter(topic -> topic.connector().equals(report.connector())).toList();
    return !own.isEmpty() && own.stream().allMatch(TopicReceipt::isSettled);
  }
}
