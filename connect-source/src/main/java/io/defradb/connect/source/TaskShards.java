package io.defradb.connect.source;

import io.defradb.connect.source.settings.HubGroups;
import io.defradb.connect.source.settings.SourceConfigDef;
import io.defradb.connect.source.settings.SourceSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Assigns shards (hash partitions of each collection's documents) to the tasks of the Kafka source
 * connector. The connector passes them in a setting that users never write.
 */
final class TaskShards {
  static final String KEY = "defradb.task.shards";

  /** The wait for the events of one group, during which the other groups of the task wait too. */
  private static final String SHARED_POLL_MILLIS = "20";

  private TaskShards() {}

  /** Returns the settings of each task of a connector without named groups. */
  static List<Map<String, String>> distribute(
      Map<String, String> settings, List<String> collections, int shards, int tasksMax) {
    return distribute(settings, Map.of(HubGroups.UNNAMED, collections), shards, tasksMax);
  }

  /**
   * Returns the settings of each task, with the shards of all groups evenly distributed. A task
   * reads several groups only if there are fewer tasks than groups.
   *
   * @param collections by group; a group without any is not read
   */
  static List<Map<String, String>> distribute(
      Map<String, String> settings,
      Map<String, List<String>> collections,
      int shards,
      int tasksMax) {
    SortedMap<String, List<String>> groups = new TreeMap<>(collections);
    groups.values().removeIf(List::isEmpty);
    List<Map<String, String>> configs = new ArrayList<>();
    while (configs.size() < Math.min(groups.size() * shards, tasksMax)) {
      configs.add(new HashMap<>(settings));
    }
    int index = 0;
    int first = 0;
    for (Map.Entry<String, List<String>> group : groups.entrySet()) {
      int tasks = Math.max(1, (configs.size() - first) / (groups.size() - index++));
      for (int shard = 0; shard < shards; shard++) {
        Map<String, String> config = configs.get((first + shard % tasks) % configs.size());
        config.merge(keyOf(KEY, group.getKey()), String.valueOf(shard), (a, b) -> a + "," + b);
        config.put(
            keyOf(SourceSettings.CHOSEN, group.getKey()), String.join(",", group.getValue()));
      }
      first += tasks;
    }
    return configs;
  }

  /** Returns the settings of each group that a task reads. */
  static List<Map<String, String>> groups(Map<String, String> config) {
    SortedMap<String, Map<String, String>> groups = HubGroups.of(config);
    if (groups.keySet().equals(Set.of(HubGroups.UNNAMED))) {
      return List.of(config);
    }
    List<Map<String, String>> assigned = new ArrayList<>();
    groups.forEach((group, settings) -> {
      String shards = config.get(keyOf(KEY, group));
      if (shards != null) {
        Map<String, String> own = new HashMap<>(settings);
        own.put(KEY, shards);
        own.put(
            SourceSettings.CHOSEN, config.getOrDefault(keyOf(SourceSettings.CHOSEN, group), ""));
        assigned.add(own);
      }
    });
    if (assigned.size() > 1) {
      assigned.forEach(own -> own.put(SourceConfigDef.POLL_INTERVAL, SHARED_POLL_MILLIS));
    }
    return assigned;
  }

  private static String keyOf(String key, String group) {
    return group.equals(HubGroups.UNNAMED) ? key : key + "." + group;
  }

  static List<Integer> parse(Map<String, String> config) {
    List<Integer> shards = new ArrayList<>();
    for (String shard : config.getOrDefault(KEY, "0").split(",")) {
      shards.add(Integer.parseInt(shard));
    }
    return shards;
  }
}
