package io.defradb.replication.gate;

import io.defradb.db.Transaction;
import io.defradb.db.erasure.OrderTraces;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Describes the members of this node's fleet. Thread-safe and non-blocking. */
public interface Members {
  /** The members of a node outside a fleet. */
  Members NONE = new Members() {};

  /** A member of this node's fleet. It has left if it is revoked, or no longer a listed peer. */
  record FleetNode(PeerId peer, String name, boolean hasLeft) {}

  /**
   * Returns whether the owners and relationships of protected documents are exchanged with a peer.
   * Such a peer enforces the policies itself, so it receives all documents within its scope.
   */
  default boolean sharesRights(PeerId peer) {
    return false;
  }

  /**
   * Returns whether a peer may pass on the rights that other nodes have recorded, as a hub does.
   */
  default boolean isAuthority(PeerId peer) {
    return false;
  }

  /** Returns whether a node is a hub of this node's fleet, in any group. */
  default boolean isHub(PeerId node) {
    return false;
  }

  /** Replaces the addresses and peer IDs of hubs in a message with their names. */
  default String withHubNames(String message) {
    return message;
  }

  /** Returns whether this node obeys the erasures that a node has ordered or passed on. */
  default boolean ordersErasures(PeerId node) {
    return isHub(node);
  }

  /** Returns all present and former members of the fleet on a hub, and the hubs on a device. */
  default List<FleetNode> members() {
    return List.of();
  }

  /** On a hub, returns whether all devices and other hubs have reported since a time. */
  default boolean haveReportedSince(Instant time) {
    return true;
  }

  /** On a hub, returns when a device or another hub was last connected to any hub. */
  default Optional<Instant> lastContact(PeerId member) {
    return Optional.empty();
  }

  /**
   * On a hub, returns whether a revoked member may have passed documents to another member that has
   * left. A hub counts if it was revoked at or after a log position, and a device if it has
   * reported a contact.
   */
  default boolean mayHaveSupplied(String source, String receiver, long seq) {
    return false;
  }

  /** Returns whether this node is a fleet's only hub, and a restore may have removed members. */
  default boolean mayLackMembers() {
    return false;
  }

  /**
   * On a hub, returns the IDs of the revoked devices that may keep any key of a collection, because
   * they have reported undelivered documents of it, or have left at or after a log position with an
   * unknown backlog.
   */
  default Set<String> revokedWriters(CollectionVersion collection, long seq) {
    return Set.of();
  }

  /** On a hub, returns all filters by which a member was ever allowed to read a collection. */
  default List<String> grantedFilters(PeerId member, String collectionId) {
    return List.of();
  }

  /** Returns the DID that a member has proven when it joined; empty for other peers. */
  default Optional<String> memberDid(PeerId peer) {
    return Optional.empty();
  }

  /** Returns the member that signs its commits with a DID. */
  default Optional<PeerId> signingMember(String did) {
    return Optional.empty();
  }

  /**
   * Returns the IDs of the nodes that the fleet's flows may have given documents of an order.
   * Unlike the other methods, it uses the store.
   *
   * @param neighbours the nodes other than hubs that were connected while this node had a document
   */
  default Set<String> holders(
      Transaction transaction, Scopes scopes, OrderTraces traces, Set<String> neighbours) {
    return neighbours;
  }

  /** A revoked device whose name another device has taken. {@code did} is empty if it had none. */
  record Predecessor(PeerId peer, String did) {}

  /** On a hub, returns the devices that a device replaces. */
  default List<Predecessor> predecessors(PeerId peer) {
    return List.of();
  }

  /** Returns whether the description lets a member evict documents of a collection. */
  default boolean evicts(PeerId peer, String collectionName) {
    return false;
  }
}
