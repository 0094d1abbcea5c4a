package io.defradb.fleet.description;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The hubs, rights and flows of a fleet, with all defaults filled in.
 *
 * @param roles by name, without the role of hubs
 */
public record Layout(
    String name,
    List<Hub> hubs,
    List<Group> groups,
    Map<String, Role> roles,
    List<Flow> flows,
    List<ListedPeer> peers,
    boolean signsWholeCommits) {
  /** Copies the collections. */
  public Layout {
    hubs = List.copyOf(hubs);
    groups = List.copyOf(groups);
    roles = Collections.unmodifiableMap(new TreeMap<>(roles));
    flows = List.copyOf(flows);
    peers = List.copyOf(peers);
  }
}
