package io.defradb.db.erasure;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node's statement that no file of its store has the documents of an order that it has accepted.
 *
 * @param unaccepted the number of documents for which the node does not accept the order
 * @param kept the number of unaccepted documents that the node still stores
 * @param peers the nodes that have had the documents or may have had them, as far as this node
 *     knows, and whether each understands orders. The node itself is among them if it has had any
 * @param topics the topics in which the connectors of the node have published the collection
 */
public record Receipt(
    String orderId,
    Instant time,
    int unaccepted,
    int kept,
    SortedMap<String, Boolean> peers,
    List<TopicReceipt> topics) {
  /** The limit of peers. A receipt with so many stands for further nodes. */
  static final int PEERS_MAX = 1_024;

  private static final int TOPICS_MAX = 32;

  /** Copies the map, and the first topics. */
  public Receipt {
    topics = topics.stream().limit(TOPICS_MAX).toList();
    peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
  }

  /** Returns whether this receipt is newer than another of its node, and reports something new. */
  boolean replaces(Receipt other) {
    // A node never withdraws an acceptance, so a wrong clock cannot hide a confirmation. A restored
    // node may have forgotten peers, so a receipt that only names fewer of them is ignored.
    return unaccepted < other.unaccepted
        || (unaccepted == other.unaccepted
            && time.isAfter(other.time)
            && (kept != other.kept
                || !unsettledTopics().equals(other.unsettledTopics())
                || !other.peers.entrySet().containsAll(peers.entrySet())));
  }

  List<TopicReceipt> unsettledTopics() {
    return topics.stream().filter(topic -> !topic.isSettled()).toList();
  }

  /** Returns a later receipt with other topics, even if the clock was set back. */
  Receipt withTopics(List<TopicReceipt> current, Instant now) {
    Instant next = Collections.max(List.of(now, time.plusMillis(1)));
    return new Receipt(orderId, next, unaccepted, kept, peers, current);
  }

  /** Returns the bytes that are signed. */
  public Bytes encode() {
    var out = new ByteSink().text(orderId).varint(time.toEpochMilli());
    out.varint(unaccepted).varint(kept).varint(peers.size());
    peers.forEach((peer, isCapable) -> out.text(peer).bool(isCapable));
    if (!topics.isEmpty()) {
      out.varint(topics.size());
      topics.forEach(topic -> topic.write(out));
    }
    return Bytes.wrap(out.toBytes());
  }

  /** Decodes a receipt. Throws CORRUPT. */
  public static Receipt decode(Bytes bytes) {
    var in = new ByteSource(bytes.unsafeArray());
    String orderId = in.text();
    Instant time = Instant.ofEpochMilli(in.varint());
    int unaccepted = in.small();
    int kept = in.small();
    SortedMap<String, Boolean> peers = new TreeMap<>();
    for (int i = in.count(); i > 0; i--) {
      peers.put(in.text(), in.bool());
    }
    List<TopicReceipt> topics = in.isAtEnd() ? List.of() : in.list(TopicReceipt::read);
    return new Receipt(orderId, time, unaccepted, kept, peers, topics);
  }
}
