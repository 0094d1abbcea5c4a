package io.defradb.connect.source.metrics;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.PluginMetrics;

/**
 * Registers the source task's metrics as gauges with Kafka Connect's plugin metrics API (KIP-877).
 * It is a separate class, loaded only if the worker supports them. The worker adds connector and
 * task as tags, and removes the metrics with the task.
 */
final class PluginGauges {
  private final PluginMetrics metrics;
  private final Map<String, String> tags;

  PluginGauges(PluginMetrics metrics, Map<String, String> tags) {
    this.metrics = metrics;
    this.tags = tags;
  }

  void register(SourceMetrics source) {
    gauges("snapshot", source.snapshot());
    gauges("streaming", source.streaming());
    StreamingMetrics stream = source.streaming();
    add(
        "lag-ms",
        "Milliseconds between node and connector.",
        stream,
        StreamingMetrics::getMilliSecondsBehindSource);
    add(
        "lag-seq",
        "Entries of the node's log that were not read yet.",
        stream,
        StreamingMetrics::getSeqBehindSource);
    add(
        "transactions-total",
        "Transactions of the node that were read.",
        stream,
        StreamingMetrics::getNumberOfCommittedTransactions);
    add(
        "conflicts-total",
        "Values that lost a merge conflict.",
        stream,
        StreamingMetrics::getNumberOfConflicts);
    add(
        "disconnects-total",
        "How often the connection to the node was lost.",
        stream,
        StreamingMetrics::getNumberOfDisconnects);
    add("connected", "1 while the node responds.", stream, bean -> bean.isConnected() ? 1 : 0);
    add(
        "queue-remaining-capacity",
        "Free space of the queue in entries.",
        stream,
        StreamingMetrics::getQueueRemainingCapacity);
    add("queue-bytes", "Bytes in the queue.", stream, StreamingMetrics::getCurrentQueueSizeInBytes);
    add(
        "snapshot-remaining-lanes",
        "Shards of collections still to be read.",
        source.snapshot(),
        SnapshotMetrics::getRemainingTableCount);
  }

  private void gauges(String context, BeanBase bean) {
    add(context + "-events-total", "Events.", bean, EventMXBean::getTotalNumberOfEventsSeen);
    add(
        context + "-create-events-total",
        "Creates.",
        bean,
        EventMXBean::getTotalNumberOfCreateEventsSeen);
    add(
        context + "-update-events-total",
        "Updates.",
        bean,
        EventMXBean::getTotalNumberOfUpdateEventsSeen);
    add(
        context + "-delete-events-total",
        "Deletes.",
        bean,
        EventMXBean::getTotalNumberOfDeleteEventsSeen);
    add(
        context + "-filtered-events-total",
        "Events filtered out.",
        bean,
        EventMXBean::getNumberOfEventsFiltered);
    add(
        context + "-erroneous-events-total",
        "Failures.",
        bean,
        EventMXBean::getNumberOfErroneousEvents);
  }

  private <B> void add(String name, String meaning, B bean, ToLongFunction<B> value) {
    Gauge<Long> gauge = (config, now) -> value.applyAsLong(bean);
    metrics.addMetric(metrics.metricName(name, meaning, new LinkedHashMap<>(tags)), gauge);
  }
}
