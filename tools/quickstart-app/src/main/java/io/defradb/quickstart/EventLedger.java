package io.defradb.quickstart;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records the change events that the quickstart reads from Kafka and replays them into a table, so
 * that checks can find missing or duplicate events.
 */
final class EventLedger {
  private final List<ChangeEvent> events = new ArrayList<>();
  private final Map<String, Airport> table = new HashMap<>();
  private final Map<String, Long> counts = new HashMap<>();

  void add(List<ChangeEvent> arrived) {
    for (ChangeEvent event : arrived) {
      events.add(event);
      counts.merge(event.op(), 1L, Long::sum);
      Airport after = event.after();
      if (after == null) {
        table.remove(event.docId());
      } else {
        table.put(event.docId(), after);
      }
    }
  }

  long size() {
    return events.size();
  }

  /**
   * Returns the number of events with an {@code op}: {@code c}, {@code u}, {@code d} or {@code r}.
   */
  long count(String op) {
    return counts.getOrDefault(op, 0L);
  }

  /**
   * Returns the documents with more than one event of this kind. For {@code c} and {@code d} there
   * must be none.
   */
  Set<String> repeated(String op) {
    Set<String> once = new HashSet<>();
    Set<String> repeated = new HashSet<>();
    for (ChangeEvent event : events) {
      if (event.op().equals(op) && !once.add(event.docId())) {
        repeated.add(event.docId());
      }
    }
    return repeated;
  }

  /** Returns the current state by DocID, computed from the events only. */
  Map<String, Airport> table() {
    return Map.copyOf(table);
  }

  ChangeEvent last() {
    return events.getLast();
  }
}
