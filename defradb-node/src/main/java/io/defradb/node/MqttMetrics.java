package io.defradb.node;

import io.defradb.fleet.mqtt.MqttIntake;
import io.defradb.telemetry.MetricNames;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Optional;
import java.util.function.Supplier;

/** Reports the subscription to an MQTT broker. A node without a broker has only zeros. */
record MqttMetrics(Supplier<Optional<MqttIntake>> intake) implements MultiCollector {
  @Override
  public MetricSnapshots collect() {
    MqttIntake.Status status = intake.get().map(MqttIntake::status).orElse(MqttIntake.Status.NONE);
    var values = new ScrapedValues();
    values.gauge(MetricNames.MQTT_FAILING, Labels.EMPTY, status.problem().isEmpty() ? 0 : 1);
    values.gauge(MetricNames.MQTT_KEPT, Labels.EMPTY, status.kept());
    for (MqttIntake.Count count : MqttIntake.Count.values()) {
      values.counter(
          MetricNames.MQTT_MESSAGES,
          Labels.of("result", count.label()),
          status.counts().getOrDefault(count, 0L));
    }
    return values.snapshots();
  }
}
