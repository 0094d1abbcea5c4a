package io.defradb.connect.source.settings;

import io.defradb.connect.settings.ConfigErrors;
import io.defradb.connect.settings.NodeConfigKeys;
import io.defradb.connect.settings.NodeConnectionConfig;
import io.defradb.connect.settings.NodeSetting;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Reads the settings of the hub groups of one source connector. A group is a node, or hubs that
 * replicate to each other; groups share no documents. Each group is read like a source of its own,
 * with the connector's settings and the group's addresses.
 */
public final class HubGroups {
  /** The name of the group that {@code defradb.url} describes. */
  public static final String UNNAMED = "";

  /** The setting that lists the named groups. */
  public static final String NAMES = "defradb.groups";

  /** The setting that names the group in the settings of one group; users never write it. */
  static final String CURRENT = "defradb.task.group";

  /** The setting that has the addresses of the unnamed group in the settings of a named group. */
  private static final String UNNAMED_URL = "defradb.task.unnamed.url";

  private static final Pattern NAME = Pattern.compile("[\\w.-]{1,64}");

  private HubGroups() {}

  static void define(ConfigDef def) {
    def.define(
        NAMES,
        ConfigDef.Type.LIST,
        "",
        ConfigDef.Importance.MEDIUM,
        "Names of hub groups with different documents. defradb.group.<name>.url lists the hubs of"
            + " each. If defradb.url is set too, it is one more group, which keeps its offsets.",
        "Node",
        NodeSetting.values().length + 1,
        ConfigDef.Width.LONG,
        "Hub groups");
  }

  /** Returns the setting with the addresses of a group. */
  public static String urlKey(String group) {
    return group.equals(UNNAMED) ? NodeSetting.URL.key() : "defradb.group." + group + ".url";
  }

  /** Returns the settings of each group by its name, sorted. */
  public static SortedMap<String, Map<String, String>> of(Map<String, String> given) {
    List<String> names = names(given);
    SortedMap<String, Map<String, String>> groups = new TreeMap<>();
    if (names.isEmpty() || given.containsKey(NodeSetting.URL.key())) {
      groups.put(UNNAMED, given);
    }
    for (String name : names) {
      Map<String, String> own = new HashMap<>(given);
      own.put(CURRENT, name);
      own.put(UNNAMED_URL, given.getOrDefault(NodeSetting.URL.key(), ""));
      own.put(NodeSetting.URL.key(), given.getOrDefault(urlKey(name), ""));
      groups.put(name, own);
    }
    return groups;
  }

  /** Returns the connections to the other groups, from the settings of one group. */
  static List<NodeConnectionConfig> others(Map<String, String> own) {
    return Stream.concat(
            Stream.of(UNNAMED_URL),
            names(own).stream()
                .filter(name -> !name.equals(own.get(CURRENT)))
                .map(HubGroups::urlKey))
        .map(key -> own.getOrDefault(key, ""))
        .filter(url -> !url.isBlank())
        .map(url -> {
          Map<String, String> other = new HashMap<>(own);
          other.put(NodeSetting.URL.key(), url);
          return NodeConfigKeys.access(new AbstractConfig(SourceConfigDef.DEF, other, false));
        })
        .toList();
  }

  static List<String> names(Map<String, String> given) {
    String text = given.getOrDefault(NAMES, "").strip();
    return text.isEmpty() ? List.of() : List.of(text.split("\\s*,\\s*", -1));
  }

  /** Reports invalid names and addresses, and settings that depend on which hub is read. */
  static void check(Config config, Map<String, String> given) {
    List<String> names = names(given);
    if (Set.copyOf(names).size() < names.size()
        || !names.stream().allMatch(NAME.asMatchPredicate())) {
      ConfigErrors.add(
          config, NAMES, "must list different names of at most 64 letters, digits, . _ -");
      return;
    }
    for (String name : names) {
      try {
        NodeSetting.URL.require(given.getOrDefault(urlKey(name), ""));
      } catch (IllegalArgumentException e) {
        ConfigErrors.add(config, urlKey(name), String.valueOf(e.getMessage()));
      }
    }
    if (!ConfigErrors.isNone(config)) {
      return;
    }
    List<SourceSettings> groups = of(given).values().stream().map(SourceSettings::of).toList();
    boolean hasHubs = groups.stream().anyMatch(group -> group.node().hasHubs());
    if (hasHubs && !groups.get(0).filter().origins().isEmpty()) {
      ConfigErrors.add(
          config,
          FilterConfigKeys.ORIGINS_EXCLUDED,
          "cannot be used with several hubs: a change has another origin on each hub");
    }
    if ((hasHubs || groups.size() > 1) && groups.get(0).start().since() > 0) {
      ConfigErrors.add(
          config,
          SnapshotConfigKeys.SINCE,
          "must be 0 with several hubs or groups: each node has its own sequence numbers");
    }
  }
}
