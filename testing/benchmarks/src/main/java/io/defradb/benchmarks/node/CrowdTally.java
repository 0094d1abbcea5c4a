package io.defradb.benchmarks.node;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts the responses and errors that the clients of the stress test {@link CrowdBenchmark}
 * receive, and records the latencies of its health checks. Thread-safe.
 */
final class CrowdTally {
  private static final int TEXT_CHARS_MAX = 100;

  private final Map<String, Long> ends = new TreeMap<>();
  private final List<Long> healthNanos = new ArrayList<>();

  /** Counts the result of a request. Texts that differ only in numbers count as equal. */
  synchronized void end(String kind, String end) {
    String text = end.replaceAll("[0-9]{4,}", "N");
    String line = kind + ": " + text.substring(0, Math.min(TEXT_CHARS_MAX, text.length()));
    ends.merge(line, 1L, Long::sum);
  }

  synchronized void health(long nanos) {
    healthNanos.add(nanos);
  }

  /** Returns whether any request caused an error of the node. */
  synchronized boolean hasFault() {
    return ends.keySet().stream().anyMatch(end -> end.contains(": 500"));
  }

  synchronized double healthMillis(double share) {
    List<Long> sorted = new ArrayList<>(healthNanos);
    Collections.sort(sorted);
    return sorted.isEmpty() ? 0 : sorted.get((int) ((sorted.size() - 1) * share)) / 1e6;
  }

  synchronized String text() {
    var text = new StringBuilder();
    ends.forEach((end, count) -> text.append(String.format("%,10d  %s%n", count, end)));
    return text.append(
            String.format(
                "health checks: %,d, %.1f ms at the median, %.1f at the 99th percentile, %.0f at"
                    + " most%n",
                healthNanos.size(), healthMillis(0.5), healthMillis(0.99), healthMillis(1)))
        .toString();
  }
}
