package io.defradb.schema;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * Finds the groups of collection types whose relations form cycles (strongly connected components),
 * as a step in computing schema version IDs. It uses Kosaraju's algorithm. Two types have the same
 * number if each can be reached from the other. It uses no recursion.
 */
final class StronglyConnectedComponents {
  private StronglyConnectedComponents() {}

  /** Returns the component number of each type that is a key of {@code targets}. */
  static Map<String, Integer> of(SortedMap<String, List<String>> targets) {
    Map<String, List<String>> reversed = new HashMap<>();
    targets.forEach((name, list) ->
        list.forEach(
            target -> reversed.computeIfAbsent(target, key -> new ArrayList<>()).add(name)));
    Map<String, Integer> numbers = new HashMap<>();
    int last = 0;
    for (String name : finishOrder(targets).reversed()) {
      if (!numbers.containsKey(name)) {
        mark(name, ++last, reversed, numbers);
      }
    }
    return numbers;
  }

  private static List<String> finishOrder(SortedMap<String, List<String>> targets) {
    List<String> finished = new ArrayList<>(targets.size());
    Set<String> seen = new HashSet<>();
    Map<String, Integer> places = new HashMap<>();
    Deque<String> path = new ArrayDeque<>();
    for (String start : targets.keySet()) {
      if (seen.add(start)) {
        path.push(start);
      }
      while (!path.isEmpty()) {
        String name = path.element();
        List<String> list = targets.getOrDefault(name, List.of());
        int place = places.merge(name, 1, Integer::sum) - 1;
        if (place == list.size()) {
          finished.add(path.pop());
        } else if (seen.add(list.get(place))) {
          path.push(list.get(place));
        }
      }
    }
    return finished;
  }

  private static void mark(
      String start, int number, Map<String, List<String>> reversed, Map<String, Integer> numbers) {
    Deque<String> open = new ArrayDeque<>();
    numbers.put(start, number);
    open.push(start);
    while (!open.isEmpty()) {
      for (String referrer : reversed.getOrDefault(open.pop(), List.of())) {
        if (numbers.putIfAbsent(referrer, number) == null) {
          open.push(referrer);
        }
      }
    }
  }
}
