package io.defradb.compare;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.compare.run.Comparison.Node;
import io.defradb.connect.hubs.Hub;
import io.defradb.connect.hubs.HubGroup;
import io.defradb.connect.source.settings.HubGroups;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.settings.Views;
import io.defradb.error.DefraException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** The nodes and collections that a source connector reads. */
final class Source {
  private final List<List<Node>> groups = new ArrayList<>();
  private final List<String> silentHubs = new ArrayList<>();

  /** Finds the hubs that respond. Throws if a hub group has none. */
  Source(Map<String, String> config) throws InterruptedException {
    for (Map<String, String> group : HubGroups.of(config).values()) {
      SourceSettings settings = SourceSettings.of(group);
      var hubs = new HubGroup(settings.node());
      List<Hub> responding = hubs.probeAll();
      groups.add(
          responding.stream().map(hub -> new Node(settings, hub, others(hubs, hub))).toList());
      hubs.all().stream()
          .filter(hub -> !responding.contains(hub))
          .forEach(hub -> silentHubs.add(hub.toString()));
    }
  }

  private static List<Hub> others(HubGroup group, Hub hub) {
    return group.all().stream().filter(other -> !other.equals(hub)).toList();
  }

  /** Returns the settings that all hub groups share. */
  SourceSettings settings() {
    return groups.getFirst().getFirst().settings();
  }

  List<String> silentHubs() {
    return silentHubs;
  }

  /** Returns lists with one hub of each group, so that every responding hub is in some list. */
  List<List<Node>> combinations() {
    return IntStream.range(0, groups.stream().mapToInt(List::size).max().orElse(0))
        .mapToObj(i -> groups.stream().map(hubs -> hubs.get(i % hubs.size())).toList())
        .toList();
  }

  boolean isView(String name) throws InterruptedException {
    try {
      return Views.isView(groups.getFirst().getFirst().hub().client().collection(name));
    } catch (DefraException e) { // The comparison reports a missing collection or right.
      return false;
    }
  }

  SortedSet<String> collections() throws InterruptedException {
    List<String> present = new ArrayList<>();
    if (!settings().choice().isFixed()) {
      for (Node node : groups.stream().flatMap(List::stream).toList()) {
        for (JsonNode found : node.hub().client().call("GET", "/collections", null)) {
          present.add(found.path("schema").path("Name").asText());
        }
      }
    }
    return new TreeSet<>(settings().choice().of(present));
  }
}
