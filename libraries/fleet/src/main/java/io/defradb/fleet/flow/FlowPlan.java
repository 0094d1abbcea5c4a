package io.defradb.fleet.flow;

import io.defradb.libp2p.peer.PeerAddresses;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes which documents a member exchanges with which hubs.
 *
 * @param hubs in the order of preference; the member itself is ignored
 * @param linksAll true = a link to every hub, as a hub has; false = one hub at a time
 * @param pushed the filters of the documents that are sent, as JSON, by collection name
 * @param pulled the filters of the documents that are received, as JSON, by collection name
 * @param shared the names of all types of the fleet, also of those without a flow
 */
public record FlowPlan(
    List<PeerAddresses> hubs,
    boolean linksAll,
    Map<String, String> pushed,
    Map<String, String> pulled,
    Set<String> shared) {
  /** Has no hubs and no collections. */
  public static final FlowPlan NONE = new FlowPlan(List.of(), false, Map.of(), Map.of());

  /** Copies the list, and sorts the maps by name. */
  public FlowPlan {
    hubs = List.copyOf(hubs);
    pushed = Collections.unmodifiableMap(new TreeMap<>(pushed));
    pulled = Collections.unmodifiableMap(new TreeMap<>(pulled));
    shared = Set.copyOf(shared);
  }

  /** Creates a plan of a fleet whose types all flow. */
  public FlowPlan(
      List<PeerAddresses> hubs,
      boolean linksAll,
      Map<String, String> pushed,
      Map<String, String> pulled) {
    this(
        hubs,
        linksAll,
        pushed,
        pulled,
        Stream.concat(pushed.keySet().stream(), pulled.keySet().stream())
            .collect(Collectors.toSet()));
  }
}
