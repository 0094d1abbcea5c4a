package io.defradb.fleet.description;

import io.defradb.libp2p.peer.PeerId;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A Go node or relay that is admitted by its peer ID.
 *
 * @param role empty = the peer may connect, but has no rights to data
 */
public record ListedPeer(PeerId id, String name, String role, Map<String, String> labels) {
  /** Copies the map. */
  public ListedPeer {
    labels = Collections.unmodifiableMap(new TreeMap<>(labels));
  }
}
