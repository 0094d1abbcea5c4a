package io.defradb.node;

import io.defradb.telemetry.MetricNames;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.LinkedHashMap;
import java.util.Map;

/** Collects the values of one scrape, for metrics whose series come and go. */
class ScrapedValues {
  private final Map<String, GaugeSnapshot.Builder> gauges = new LinkedHashMap<>();
  private final Map<String, CounterSnapshot.Builder> counters = new LinkedHashMap<>();

  void gauge(String name, Labels labels, long value) {
    gauges
        .computeIfAbsent(name, it -> GaugeSnapshot.builder().name(exported(it)).help(help(it)))
        .dataPoint(GaugeDataPointSnapshot.builder().labels(labels).value((double) value).build());
  }

  /** Adds a counter. A negative value, which only a faulty member reports, counts as 0. */
  void counter(String name, Labels labels, long value) {
    double count = (double) Math.max(0, value);
    counters
        .computeIfAbsent(name, it -> CounterSnapshot.builder().name(exported(it)).help(help(it)))
        .dataPoint(CounterDataPointSnapshot.builder().labels(labels).value(count).build());
  }

  private static String exported(String name) {
    return name.replace('.', '_');
  }

  private static String help(String name) {
    return MetricNames.description(name);
  }

  MetricSnapshots snapshots() {
    MetricSnapshots.Builder all = MetricSnapshots.builder();
    gauges.values().forEach(gauge -> all.metricSnapshot(gauge.build()));
    counters.values().forEach(counter -> all.metricSnapshot(counter.build()));
    return all.build();
  }
}
