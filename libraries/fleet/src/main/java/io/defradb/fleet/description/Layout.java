package io.defradb.fleet.description;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The hubs, rights, flows and retention of a fleet, with all defaults filled in.
 *
 * @param roles by name, without the role of hubs
 * @param retention in the order of the file; the first rule that selects a member applies
 * @param movedTypes the types whose documents a member may move if its type has another ID
 * @param mqtt in the order of the file; the first rule that selects a member applies
 */
public record Layout(
    String name,
    List<Hub> hubs,
    List<Group> groups,
    Map<String, Role> roles,
    List<Flow> flows,
    List<RetentionRule> retention,
    List<ListedPeer> peers,
    boolean signsWholeCommits,
    List<String> movedTypes,
    List<MqttRule> mqtt) {
  /** Copies the collections. */
  public Layout {
    hubs = List.copyOf(hubs);
    groups = List.copyOf(groups);
    roles = Collections.unmodifiableMap(new TreeMap<>(roles));
    flows = List.copyOf(flows);
    retention = List.copyOf(retention);
    peers = List.copyOf(peers);
    mqtt = List.copyOf(mqtt);
    movedTypes = movedTypes.stream().distinct().sorted().toList();
  }

  /** Returns the same layout with other retention rules. */
  public Layout withRetention(List<RetentionRule> rules) {
    return new Layout(
        name, hubs, groups, roles, flows, rules, peers, signsWholeCommits, movedTypes, mqtt);
  }

  /** Returns whether the hubs are divided into groups, which exchange no documents. */
  public boolean hasSeveralGroups() {
    return hubs.stream().map(Hub::group).distinct().count() > 1;
  }
}
