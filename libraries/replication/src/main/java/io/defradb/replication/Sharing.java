package io.defradb.replication;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.Admission;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Optional;

/**
 * Decides which data a node exchanges with each peer. Policies apply in addition. The decisions can
 * change while the node runs. Thread-safe and non-blocking.
 */
public interface Sharing {
  /** The filter that all documents match. */
  String UNFILTERED = Admission.UNFILTERED;

  /** Sends and receives every collection. */
  Sharing ALL =
      new Sharing() {
        @Override
        public Optional<String> sentFilter(PeerId peer, CollectionVersion collection) {
          return Optional.of(UNFILTERED);
        }

        @Override
        public Admission admission() {
          return Admission.OPEN;
        }
      };

  /**
   * Limits the transfer of a collection to a peer.
   *
   * @param priority collections with a higher priority are sent first
   * @param bytesPerSecond 0 = unlimited
   */
  record Pacing(int priority, long bytesPerSecond) {
    /** Has the default priority and no limit. */
    public static final Pacing NONE = new Pacing(0, 0);
  }

  /** A member of this node's fleet. */
  record FleetNode(PeerId peer, String name, boolean isRevoked) {}

  /** Returns the filter of the documents that are sent to a peer, as JSON; empty if none are. */
  Optional<String> sentFilter(PeerId peer, CollectionVersion collection);

  /** Returns the decisions on the commits that peers deliver. */
  Admission admission();

  /** See {@link Admission#receives}. */
  default boolean receives(PeerId peer, CollectionVersion collection) {
    return admission().receives(peer, collection);
  }

  /** Returns whether the collection is exchanged with a peer in any direction. */
  default boolean includes(PeerId peer, CollectionVersion collection) {
    return receives(peer, collection) || sentFilter(peer, collection).isPresent();
  }

  /**
   * Returns whether the decisions are rights. Then no protocol gives a peer a head, block or key of
   * a document outside {@link #sentFilter}. Otherwise the filters only select what is listed and
   * pushed.
   */
  default boolean isEnforced() {
    return false;
  }

  /**
   * Returns whether the owners and relationships of protected documents are exchanged with a peer.
   * Such a peer enforces the policies itself, so it receives the protected documents that match
   * {@link #sentFilter}.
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

  /** Returns all members of the fleet on a hub, and the hubs on a device. */
  default List<FleetNode> members() {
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

  /** Returns whether this node may fetch only the documents of a collection that it has sent. */
  default boolean onlySends(CollectionVersion collection) {
    return false;
  }

  /**
   * Returns whether a document is pushed that has entered and left a filter since the last push.
   */
  default boolean sendsDepartures() {
    return false;
  }

  default Pacing pacing(PeerId peer, CollectionVersion collection) {
    return Pacing.NONE;
  }

  /** Returns whether the documents that this node reads or writes are subscribed automatically. */
  default boolean subscribesUsed(CollectionVersion collection) {
    return false;
  }
}
