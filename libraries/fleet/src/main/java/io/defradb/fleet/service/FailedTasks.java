package io.defradb.fleet.service;

import io.defradb.logging.TaskFailures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** Describes the failures of the node's background tasks for its report. Thread-safe. */
final class FailedTasks {
  /** A task that has not failed for this long is no longer a problem. */
  private static final Duration RECENT = Duration.ofMinutes(3);

  private final LongSupplier nanoTime;
  private final List<TaskFailures> sources = new ArrayList<>();
  private final Map<String, Seen> failed = new TreeMap<>();

  /** The number of a task's failures, and when that number was first seen. */
  private record Seen(long count, long nanos) {}

  FailedTasks(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  synchronized void watch(TaskFailures source) {
    sources.add(source);
  }

  /** Notes new failures. Call it every few seconds. */
  synchronized void poll() {
    Map<String, Long> counts = new TreeMap<>();
    sources.forEach(
        it -> it.counts().forEach((task, count) -> counts.merge(task, count, Long::sum)));
    counts.forEach((task, count) -> {
      Seen last = failed.get(task);
      if (count > (last == null ? 0 : last.count)) {
        failed.put(task, new Seen(count, nanoTime.getAsLong()));
      }
    });
  }

  /** Returns a sentence if tasks have failed recently. */
  Optional<String> problem() {
    return describe(true, "background tasks are failing, and the member's log says why: ");
  }

  /** Returns a sentence if tasks have failed earlier since the node's start. */
  Optional<String> note() {
    return describe(false, "Background tasks have failed earlier since the member's start: ");
  }

  private synchronized Optional<String> describe(boolean isRecent, String prefix) {
    long now = nanoTime.getAsLong();
    List<String> tasks =
        failed.entrySet().stream()
            .filter(it -> (now - it.getValue().nanos < RECENT.toNanos()) == isRecent)
            .map(Map.Entry::getKey)
            .toList();
    return tasks.isEmpty() ? Optional.empty() : Optional.of(prefix + String.join(", ", tasks));
  }
}
