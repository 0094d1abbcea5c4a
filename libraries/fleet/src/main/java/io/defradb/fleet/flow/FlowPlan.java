package io.defradb.fleet.flow;

import io.defradb.libp2p.peer.PeerAddresses;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Describes which documents a member exchanges with which hubs.
 *
 * @param hubs in the order of preference; the member itself is ignored
 * @param linksAll true = a link to every hub, as a hub has; false = one hub at a time
 * @param pushed the filters of the documents that are sent, as JSON, by collection name
 * @param pulled the filters of the documents that are received, as JSON, by collection name
 */
public record FlowPlan(
    List<PeerAddresses> hubs,
    boolean linksAll,
    Map<String, String> pushed,
    Map<String, String> pulled) {
  /** Has no hubs and no collections. */
  public static final FlowPlan NONE = new FlowPlan(List.of(), false, Map.of(), Map.of());

  /** Copies the list, and sorts the maps by name. */
  public FlowPlan {
    hubs = List.copyOf(hubs);
    pushed = Collections.unmodifiableMap(new TreeMap<>(pushed));
    pulled = Collections.unmodifiableMap(new TreeMap<>(pulled));
  }
}
