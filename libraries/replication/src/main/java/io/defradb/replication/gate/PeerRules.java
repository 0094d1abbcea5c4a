package io.defradb.replication.gate;

import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.gossipsub.Standing;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.Sharing;
import io.defradb.schema.CollectionVersion;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which a node treats its peers: {@link AdmittedRules}, {@link OpenRules} or {@link
 * FleetRules}. A node can join a fleet while it runs, so get them from {@link Views#rules} for each
 * decision. Thread-safe.
 */
public interface PeerRules {
  /** The peers that may learn of a commit without a request. */
  enum Audience {
    /** Gossip may carry the commit with its values, and the DHT may name it. */
    EVERYBODY,
    /** Gossip may carry the commit's own block, which has no values. */
    SUBSCRIBERS,
    /** The commit is only pushed, to the peers whose views contain it. */
    READERS,
    /** The commit is not announced. */
    NOBODY
  }

  Sharing sharing();

  Admission admission();

  FlowSettings flows();

  Members members();

  ErasureRules erasure();

  /** Creates the view of a peer. */
  PeerView view(PeerView.Subject subject);

  /** Returns whether the rights of any document may be accepted from a peer. */
  boolean exchangesRights(PeerId peer);

  /** Returns whether commits may be announced to the peers with full {@link #standing}. */
  boolean allowsBroadcast();

  /** Returns the part that a peer takes in gossip. An excluded peer is served no data at all. */
  default Standing standing(PeerId peer) {
    return allowsBroadcast() ? Standing.FULL : Standing.DIRECT;
  }

  /** Returns whether anything is exchanged with a connected peer. */
  default boolean isAdmitted(PeerId peer) {
    return standing(peer) != Standing.EXCLUDED;
  }

  /** Returns whether peers that are not admitted can connect. Nothing goes into the DHT then. */
  default boolean needsAdmissions() {
    return false;
  }

  /** If a peer lacks the admission to a collection, notes that and returns the message for it. */
  default Optional<String> refusal(PeerId peer, CollectionVersion collection) {
    return Optional.empty();
  }

  /** Returns whether views can change without a log entry, so that replicators must poll them. */
  boolean changesUnlogged();

  /**
   * Returns the audience of a commit. The commits of a protected collection itself name all its
   * documents. With external access control, a subscriber could confirm guessed values by the links
   * of a commit.
   *
   * @param collection {@code null} if it is unknown
   * @param docId {@code null} for a commit of the collection itself
   */
  default Audience audience(
      Transaction transaction, @Nullable CollectionVersion collection, @Nullable DocId docId) {
    if (!allowsBroadcast()) {
      return Audience.READERS;
    }
    if (collection == null) {
      return Audience.NOBODY;
    }
    if (collection.policy() == null) {
      return Audience.EVERYBODY;
    }
    return docId == null || transaction.access().isExternal()
        ? Audience.READERS
        : Audience.SUBSCRIBERS;
  }
}
