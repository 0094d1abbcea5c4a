package io.defradb.fleet.service;

import io.defradb.fleet.description.Description;
import io.defradb.fleet.signed.Member;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the devices whose roles or labels do not fit a description, such as a misspelled label. */
final class UnfitDevices {
  private static final int WARNINGS_MAX = 20;

  private UnfitDevices() {}

  /** Returns a warning for each problem that some of the devices would report. */
  static List<String> warnings(Description next, List<Member> devices) {
    Map<String, SortedSet<String>> affected = new TreeMap<>();
    for (Member device : devices) {
      for (String problem : next.problems(device.role(), device.labels())) {
        affected.computeIfAbsent(problem, _ -> new TreeSet<>()).add(device.name());
      }
    }
    return affected.entrySet().stream()
        .limit(WARNINGS_MAX)
        .map(it ->
            "The description does not fit %s (devices: %s). %s"
                .formatted(it.getValue().first(), it.getValue().size(), it.getKey()))
        .toList();
  }
}
