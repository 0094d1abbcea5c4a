package io.defradb.replication;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.schema.CollectionVersion;
import java.util.Optional;

/**
 * Selects the documents that a node sends to each peer. Policies apply in addition. The selection
 * can change while the node runs. Thread-safe and non-blocking.
 */
@FunctionalInterface
public interface Sharing {
  /** The filter that all documents match. */
  String UNFILTERED = "{}";

  /** Sends every collection. */
  Sharing ALL = (peer, collection) -> Optional.of(UNFILTERED);

  /** Returns the filter of the documents that are sent to a peer, as JSON; empty if none are. */
  Optional<String> sentFilter(PeerId peer, CollectionVersion collection);
}
