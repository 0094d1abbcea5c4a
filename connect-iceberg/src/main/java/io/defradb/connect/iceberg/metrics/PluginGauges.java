package io.defradb.connect.iceberg.metrics;

import java.util.LinkedHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.jspecify.annotations.Nullable;

/**
 * Registers a task's metrics with Kafka Connect's plugin metrics API (KIP-877). It is a separate
 * class, loaded only if the worker supports them.
 */
final class PluginGauges {
  private PluginGauges() {}

  static void register(@Nullable PluginMetrics metrics, IcebergMXBean task) {
    if (metrics != null) {
      add(
          metrics,
          "records-taken-total",
          "Records that the task has accepted.",
          task::getTotalNumberOfRecordsTaken);
      add(
          metrics,
          "dead-letters-total",
          "Records that were rejected.",
          task::getTotalNumberOfDeadLetters);
      add(metrics, "commits-total", "Batches committed.", task::getTotalNumberOfCommits);
      add(
          metrics,
          "conflicts-total",
          "Commits that another writer preceded.",
          task::getTotalNumberOfConflicts);
      add(
          metrics,
          "compactions-total",
          "Groups of files rewritten.",
          task::getTotalNumberOfCompactions);
      add(metrics, "purges-total", "Erasures completed.", task::getTotalNumberOfPurges);
      add(
          metrics,
          "stale-events-total",
          "Changes that were older than the table.",
          task::getTotalNumberOfStaleEvents);
      add(
          metrics,
          "swept-rows-total",
          "Rows that complete snapshots lacked.",
          task::getTotalNumberOfSweptRows);
      add(
          metrics,
          "unmarked-snapshots-total",
          "Snapshots without deletes for tables that had rows.",
          task::getTotalNumberOfUnmarkedSnapshots);
      add(
          metrics,
          "retries-total",
          "Failures of the catalog or the storage.",
          task::getTotalNumberOfRetries);
      add(metrics, "buffered-bytes", "Heap of the collected changes.", task::getBufferedBytes);
      add(
          metrics,
          "lag-ms",
          "Age of the oldest record that its table lacks.",
          task::getMilliSecondsBehindTopic);
      add(
          metrics,
          "uncommitted-ms",
          "Wait of the oldest collected change.",
          task::getMilliSecondsUncommitted);
    }
  }

  private static void add(
      PluginMetrics metrics, String name, String meaning, Supplier<Long> value) {
    Gauge<Double> gauge = (config, now) -> value.get().doubleValue();
    metrics.addMetric(metrics.metricName(name, meaning, new LinkedHashMap<>()), gauge);
  }
}
