package io.defradb.node;

import io.defradb.logging.TaskFailures;
import io.defradb.telemetry.MetricNames;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Reports the failures of the background tasks of the database, the HTTP server and the peers. */
record TaskMetrics(Supplier<List<TaskFailures>> parts) implements MultiCollector {
  @Override
  public MetricSnapshots collect() {
    Map<String, Long> counts = new TreeMap<>();
    for (TaskFailures part : parts.get()) {
      part.counts().forEach((task, count) -> counts.merge(task, count, Long::sum));
    }
    var values = new ScrapedValues();
    counts.forEach(
        (task, count) -> values.counter(MetricNames.TASK_FAILURES, Labels.of("task", task), count));
    return values.snapshots();
  }
}
