package io.defradb.connect.source.metrics;

import java.util.LinkedHashMap;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.PluginMetrics;

/**
 * Registers the source task's metrics as gauges with Kafka Connect's plugin metrics API (KIP-877).
 * It is a separate class, loaded only if the worker supports them. The worker adds connector and
 * task as tags, and removes the metrics with the task.
 */
final class PluginGauges {
  private PluginGauges() {}

  static void register(PluginMetrics metrics, SourceMetrics source) {
    gauges(metrics, "snapshot", source.snapshot());
    gauges(metrics, "streaming", source.streaming());
    StreamingMetrics stream = source.streaming();
    add(
        metrics,
        "lag-ms",
        "Milliseconds between node and connector.",
        stream,
        StreamingMetrics::getMilliSecondsBehindSource);
    add(
        metrics,
        "lag-seq",
        "Entries of the node's log that were not read yet.",
        stream,
        StreamingMetrics::getSeqBehindSource);
    add(
        metrics,
        "transactions-total",
        "Transactions of the node that were read.",
        stream,
        StreamingMetrics::getNumberOfCommittedTransactions);
    add(
        metrics,
        "conflicts-total",
        "Values that lost a merge conflict.",
        stream,
        StreamingMetrics::getNumberOfConflicts);
    add(
        metrics,
        "disconnects-total",
        "How often the connection to the node was lost.",
        stream,
        StreamingMetrics::getNumberOfDisconnects);
    add(
        metrics,
        "connected",
        "1 while the node responds.",
        stream,
        bean -> bean.isConnected() ? 1 : 0);
    add(
        metrics,
        "queue-remaining-capacity",
        "Free space of the queue in entries.",
        stream,
        StreamingMetrics::getQueueRemainingCapacity);
    add(
        metrics,
        "queue-bytes",
        "Bytes in the queue.",
        stream,
        StreamingMetrics::getCurrentQueueSizeInBytes);
    add(
        metrics,
        "snapshot-remaining-lanes",
        "Shards of collections still to be read.",
        source.snapshot(),
        SnapshotMetrics::getRemainingTableCount);
  }

  private static void gauges(PluginMetrics metrics, String context, BeanBase bean) {
    add(
        metrics,
        context + "-events-total",
        "Events.",
        bean,
        EventMXBean::getTotalNumberOfEventsSeen);
    add(
        metrics,
        context + "-create-events-total",
        "Creates.",
        bean,
        EventMXBean::getTotalNumberOfCreateEventsSeen);
    add(
        metrics,
        context + "-update-events-total",
        "Updates.",
        bean,
        EventMXBean::getTotalNumberOfUpdateEventsSeen);
    add(
        metrics,
        context + "-delete-events-total",
        "Deletes.",
        bean,
        EventMXBean::getTotalNumberOfDeleteEventsSeen);
    add(
        metrics,
        context + "-filtered-events-total",
        "Events filtered out.",
        bean,
        EventMXBean::getNumberOfEventsFiltered);
    add(
        metrics,
        context + "-erroneous-events-total",
        "Failures.",
        bean,
        EventMXBean::getNumberOfErroneousEvents);
  }

  private static <B> void add(
      PluginMetrics metrics, String name, String meaning, B bean, ToLongFunction<B> value) {
    Gauge<Long> gauge = (config, now) -> value.applyAsLong(bean);
    metrics.addMetric(metrics.metricName(name, meaning, new LinkedHashMap<>()), gauge);
  }
}
