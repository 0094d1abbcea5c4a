package io.defradb.node;

import io.defradb.db.retention.RetentionSummary;
import io.defradb.error.DefraException;
import io.defradb.telemetry.MetricNames;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.function.Supplier;

/** Reports the metrics of each collection that has a retention policy. */
record RetentionMetrics(Supplier<List<RetentionSummary>> summaries) implements MultiCollector {
  @Override
  public MetricSnapshots collect() {
    List<RetentionSummary> all;
    try {
      all = summaries.get();
    } catch (DefraException unreadable) {
      all = List.of(); // the other metrics report the failure
    }
    var values = new ScrapedValues();
    for (RetentionSummary summary : all) {
      Labels name = Labels.of("collection", summary.collection());
      values.counter(MetricNames.RETENTION_EVICTED, name, summary.evictedDocuments());
      values.counter(MetricNames.RETENTION_CUT, name, summary.cutCommits());
      values.counter(MetricNames.RETENTION_DROPPED, name, summary.droppedDocuments());
      values.gauge(MetricNames.RETENTION_ROOM, name, summary.roomPercent());
      values.gauge(MetricNames.RETENTION_FULL, name, summary.fullCause().isEmpty() ? 0 : 1);
      values.gauge(MetricNames.RETENTION_ALARM, name, summary.alarm().isEmpty() ? 0 : 1);
    }
    return values.snapshots();
  }
}
