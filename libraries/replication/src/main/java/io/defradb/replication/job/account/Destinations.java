package io.defradb.replication.job.account;

import io.defradb.db.account.Notice;
import io.defradb.libp2p.peer.PeerId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Says where the writes of a node are meant to go.
 *
 * @param pushed the filters of the documents that are sent, as JSON, by collection name
 * @param shared the names of all collections that are exchanged, in either direction
 * @param peers empty elements stand for peers that were never connected
 */
public record Destinations(
    Kind kind, Map<String, String> pushed, Set<String> shared, List<Optional<PeerId>> peers) {
  /** The owner of the destinations, which determines when a write is delivered. */
  public enum Kind {
    /** Replicators that a user has set. Every peer needs the write. */
    REPLICATOR,
    /** The sync of an embedded database. Every peer needs the write. */
    SYNC,
    /** The links of a hub. Every other hub needs the write. */
    HUB,
    /** The flows of a device. One hub is enough, because it passes the write on. */
    DEVICE
  }

  /**
   * The reasons that are no fault in a sync without a fleet. Its application has chosen the filters
   * and directions itself, and learns of an edit that meets a deletion or an unsent edit as a
   * conflict.
   */
  public static final Set<Notice> EXPECTED_BY_SYNC =
      Set.of(
          Notice.OUTSIDE_FILTER,
          Notice.NO_FLOW,
          Notice.DELETED_DOCUMENT,
          Notice.HIDDEN_BY_OWN_CHANGE);

  public Destinations {
    pushed = Map.copyOf(pushed);
    shared = Set.copyOf(shared);
    peers = List.copyOf(peers);
  }
}
