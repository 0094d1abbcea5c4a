package io.defradb.db.erasure;

import io.defradb.db.Transaction;
import io.defradb.db.local.Space;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Gives erasure access to other nodes. The defaults are those of a database whose replication is
 * not running. Thread-safe.
 */
public interface ErasurePeers {
  /** Reaches no peer. */
  ErasurePeers NONE = new ErasurePeers() {};

  /**
   * A node that may have copies of documents.
   *
   * @param name its name in the fleet; empty outside a fleet
   * @param blockingReason why it cannot confirm an order; empty if it can
   * @param hasLeft whether it can no longer connect, like a revoked member of a fleet
   */
  record Node(String peerId, String name, String blockingReason, boolean hasLeft) {
    /** The blocking reason of a node without the protocol. */
    public static final String NOT_CAPABLE = "it is a Go node: it keeps its copy";

    /** Returns a node outside a fleet. */
    public static Node of(String peerId, boolean isCapable) {
      return new Node(peerId, "", isCapable ? "" : NOT_CAPABLE, false);
    }
  }

  /** Returns this node's peer ID; empty if it is not known. */
  default String self() {
    return "";
  }

  /** Returns why other nodes would ignore the orders of this node; empty if they may not. */
  default String reasonAgainstIssuing(Transaction transaction) {
    return !Space.FLEET.exists(transaction.local())
        ? ""
        : "a member of a fleet issues orders only while its network is running";
  }

  /** Returns all other nodes that this node knows. */
  default List<Node> nodes(Transaction transaction) {
    return new PeerRecords(transaction.local())
        .known().entrySet().stream().map(peer -> Node.of(peer.getKey(), peer.getValue())).toList();
  }

  /**
   * Returns the IDs of the other nodes that have had documents of an order or may have had them, as
   * far as this node knows; empty if it cannot tell, so that any node may have had them.
   */
  default Optional<Set<String>> holders(Transaction transaction, OrderTraces traces) {
    return Optional.empty();
  }

  /**
   * Returns whether a revoked member may have passed documents to another member that has left. A
   * hub counts if it was revoked at or after a log position, and a device if it has reported a
   * contact.
   */
  default boolean mayHaveSupplied(String source, String receiver, long seq) {
    return false;
  }

  /**
   * Returns the IDs of the revoked devices that may keep any key of a collection, because they have
   * reported undelivered documents of it, or have left at or after a log position with an unknown
   * backlog.
   */
  default Set<String> revokedWriters(CollectionVersion collection, long seq) {
    return Set.of();
  }

  /** Returns whether this node is a fleet's only hub, and a restore may have removed members. */
  default boolean mayLackMembers() {
    return false;
  }

  default boolean isConnected(String peerId) {
    return false;
  }

  /** Reports that an order or a receipt was stored. Does not block. */
  default void journalChanged() {}

  /** Reports that orders may be accepted that were not before. Does not block. */
  default void trustChanged() {}

  /** Reports that a peer was forgotten, which may be connected. Does not block. */
  default void forgotten(String peerId) {}
}
