package io.defradb.quickstart;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the passed and failed assertions of a quickstart check, and prints each result and a
 * final summary.
 */
final class Findings {
  private final Terminal terminal;
  private final List<String> faults = new ArrayList<>();
  private int asserted;

  Findings(Terminal terminal) {
    this.terminal = terminal;
  }

  void counted(String what, long actual, long expected) {
    asserted++;
    boolean isRight = actual == expected;
    terminal.line("  %s %-34s %,7d", isRight ? "ok  " : "FAIL", what, actual);
    if (!isRight) {
      faults.add(String.format("%s: %,d, expected %,d", what, actual, expected));
    }
  }

  /**
   * Asserts that two maps are equal, and prints the number of differing, missing and surplus
   * entries.
   */
  <K, V> void equal(String what, Map<K, V> actual, Map<K, V> expected) {
    long different =
        expected.entrySet().stream()
            .filter(entry -> !entry.getValue().equals(actual.get(entry.getKey())))
            .count();
    long invented = actual.keySet().stream().filter(key -> !expected.containsKey(key)).count();
    counted(what + ", different", different + invented, 0);
  }

  /** Prints the result and returns whether every assertion held. */
  boolean report() {
    faults.forEach(fault -> terminal.line("FAULT %s", fault));
    terminal.line("%d passed, %d failed", asserted - faults.size(), faults.size());
    return faults.isEmpty();
  }

  static Map<String, Airport> byKey(Iterable<Airport> airports) {
    Map<String, Airport> byKey = new HashMap<>();
    airports.forEach(airport -> byKey.put(airport.iata(), airport));
    return byKey;
  }
}
