package io.defradb.db.erasure;

import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The progress of an order, as far as this node knows.
 *
 * @param signer the peer ID of the node that has issued the order
 * @param nodes this node, followed by the nodes that have had the documents or may have had them
 * @param consumers the consumers of this node's change feed, and whether each has read the erasure
 * @param topics the topics in which the connectors of this node and of the confirming nodes have
 *     ever published the collection
 */
public record ErasureStatus(
    ErasureOrder order,
    String signer,
    List<Node> nodes,
    SortedMap<String, Boolean> consumers,
    List<Topic> topics) {
  /** The state of an order at one node. */
  public enum State {
    /** No file of the node has the documents, and it never accepts them again. */
    CONFIRMED,
    /** The node has no copy, but does not accept the order for all documents. */
    NO_COPY,
    /** The node is connected, and has not finished. */
    PENDING,
    /** The node is not connected to this node, and has sent no receipt. */
    OFFLINE,
    /** The node keeps documents, because it does not accept the order. */
    REJECTED,
    /** The node cannot confirm. */
    UNSUPPORTED,
    /** The node has not confirmed, and the operator no longer waits for it. */
    FORGOTTEN;

    /** Returns whether an order does not wait for a node in this state. */
    boolean isSettled() {
      return this == CONFIRMED || this == NO_COPY || this == FORGOTTEN;
    }
  }

  /**
   * One node.
   *
   * @param name its name in the fleet; empty outside a fleet
   * @param time of its receipt, by its own clock
   * @param detail a cause or a remedy; may be empty
   */
  public record Node(
      String peerId, String name, State state, @Nullable Instant time, String detail) {}

  /**
   * One topic of a source connector.
   *
   * @param peerId the node that the connector reads
   * @param isSettled whether the order no longer waits for the topic
   * @param detail a cause and a remedy; may be empty
   */
  public record Topic(
      String peerId, String connector, String name, boolean isSettled, String detail) {}

  /** Returns whether only forgotten nodes may have a copy, and all consumers know the erasure. */
  public boolean isComplete() {
    return !consumers.containsValue(false)
        && topics.stream().allMatch(Topic::isSettled)
        && nodes.stream().allMatch(node -> node.state.isSettled());
  }

  /** Returns whether a peer other than this node is among the nodes, or has one of the topics. */
  boolean namesOther(String peerId) {
    return !nodes.getFirst().peerId.equals(peerId)
        && (nodes.stream().anyMatch(node -> node.peerId.equals(peerId))
            || topics.stream().anyMatch(topic -> topic.peerId.equals(peerId)));
  }
}
