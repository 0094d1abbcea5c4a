package io.defradb.simulation.world;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The types, flows, hubs and retention rules that the operator wants. Features change them. */
public final class Setup {
  public static final List<String> SITES = List.of("north", "south");

  public final List<Type> types = new ArrayList<>();
  public final List<String> hubs = new ArrayList<>(List.of("hub-a"));

  /** The texts of the policies, by name. */
  public final Map<String, String> policies = new TreeMap<>();

  /** False if replicators and subscriptions connect the nodes. */
  public boolean isFleet = true;

  /** The age at which devices evict documents; 0 = never. */
  public int evictAfterSeconds;

  /** The number of commits to which devices cut histories; 0 = they cut none. */
  public int keepHistory;

  /** The number of hubs that must confirm before a device forgets; 0 = the default. */
  public int confirmations;

  /** Whether hubs cut what the source connector has delivered, and evict such readings. */
  public boolean areHubsForgetting;

  /** Whether the real connectors read a hub. */
  public boolean hasLake;

  Setup() {
    add("Reading", Flow.UP).fields.put(Type.STATE, "Int @index");
    add("Task", Flow.BOTH);
  }

  public Type add(String name, Flow flow) {
    var type = new Type(name, flow);
    types.add(type);
    return type;
  }

  public Type type(String name) {
    return types.stream().filter(type -> type.name.equals(name)).findFirst().orElseThrow();
  }

  public Stream<Type> sharedTypes() {
    return types.stream().filter(type -> type.isShared);
  }

  public boolean areDevicesForgetting() {
    return evictAfterSeconds > 0 || keepHistory > 0;
  }

  public boolean isEvictedByHubs(Type type) {
    return areHubsForgetting && !type.flow.isDown() && type.key.isEmpty();
  }

  String sdl() {
    return types.stream().map(Type::sdl).collect(Collectors.joining("\n"));
  }

  /** Returns the text of {@code fleet.yaml}. */
  public String yaml() {
    var yaml = new StringBuilder("name: plants\nhubs:\n");
    hubs.forEach(hub -> yaml.append("  - name: " + hub + "\n"));
    yaml.append("schema: |\n").append(sdl().indent(2));
    yaml.append(policies.isEmpty() ? "" : "policies:\n");
    policies.forEach((name, text) -> yaml.append("  " + name + ":\n" + text.indent(4)));
    yaml.append("flows:\n");
    for (Type type : types) {
      yaml.append("  - {collection: " + type + ", direction: " + type.flow.direction())
          .append(type.flow.isFiltered() ? ", filter: 'site = ${label.site}'" : "")
          .append(type.isOnDemand ? ", documents: used}\n" : "}\n");
    }
    String rules = types.stream().map(this::retention).collect(Collectors.joining());
    return yaml + (rules.isEmpty() ? "" : "retention:\n" + rules);
  }

  private String retention(Type type) {
    var rules = new StringBuilder();
    if (areDevicesForgetting()) {
      rules
          .append("  - {collection: " + type)
          .append(evictAfterSeconds > 0 ? ", evictAfter: " + evictAfterSeconds + "s" : "")
          .append(type.hasSizeLimit ? ", maxSize: 1MB" : "")
          .append(keepHistory > 0 ? ", keepHistory: " + keepHistory : "")
          .append(confirmations > 0 ? ", confirmations: " + confirmations + "}\n" : "}\n");
    }
    if (areHubsForgetting && type.isShared) {
      rules
          .append("  - {collection: " + type + ", role: hub, connector: lake, acceptLimits: true")
          .append(isEvictedByHubs(type) ? ", evictAfter: 5s}\n" : ", keepHistory: 2}\n");
    }
    return rules.toString();
  }
}
