package io.defradb.replication;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.schema.CollectionVersion;
import java.util.Optional;

/** Says when and how fast shared documents are transferred. Thread-safe and non-blocking. */
public interface FlowSettings {
  /** Transfers what replicators and subscriptions name, without limits. */
  FlowSettings DEFAULT = new FlowSettings() {};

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

  /**
   * The documents of a collection that this node exchanges with a peer. Filters are JSON, and an
   * empty string selects nothing.
   *
   * @param isPulled whether this node pulls what it receives; otherwise the peer pushes it
   */
  record Flow(String sent, String received, boolean isPulled) {}

  /** Returns whether this node's replicators and pulls follow from {@link #flow}. */
  default boolean hasFlows() {
    return false;
  }

  /**
   * Returns the flow that this node runs with a peer. A hub runs none with its devices. A device's
   * flow can select nothing, as after its end.
   */
  default Optional<Flow> flow(PeerId peer, CollectionVersion collection) {
    return Optional.empty();
  }

  default Pacing pacing(PeerId peer, CollectionVersion collection) {
    return Pacing.NONE;
  }

  /**
   * Returns whether a collection that is only pushed is compared once per connection, with its
   * filter. That suits peers with further documents. Otherwise it is compared regularly, unless it
   * has a filter.
   */
  default boolean offersOnce() {
    return false;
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

  /**
   * Returns whether {@link #subscribesUsed(CollectionVersion)} can be true, so that reads are
   * watched.
   */
  default boolean subscribesUsed() {
    return false;
  }

  /** Returns whether the documents that this node reads or writes are subscribed automatically. */
  default boolean subscribesUsed(CollectionVersion collection) {
    return false;
  }
}
