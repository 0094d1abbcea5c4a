package io.defradb.quickstart;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.eclipse.paho.client.mqttv3.MqttException;

/**
 * The quickstart's way from sensors to a table: a device stores their MQTT messages, and its hub
 * passes them through Kafka to the lake. In the check, the table must have each reading once after
 * both nodes were killed, and the operator's own comparisons must confirm that.
 */
final class MqttScenario {

  private static final Instant FIRST = Instant.parse("2026-01-01T00:00:00Z");
  private static final int SECONDS_PER_STEP = 125;

  private final QuickstartPipeline bridge;
  private final Terminal terminal;
  private final LakeServer lake;
  private final Sensors sensors;
  private final BridgeNode device;
  private final BridgeNode hub;
  private final List<String> published = new ArrayList<>();

  MqttScenario(QuickstartPipeline bridge, Terminal terminal, LakeServer lake, Sensors sensors) {
    this.bridge = bridge;
    this.terminal = terminal;
    this.lake = lake;
    this.sensors = sensors;
    this.device = bridge.nodes().get(0);
    this.hub = bridge.nodes().get(1);
  }

  /** Publishes readings until the process is stopped. */
  void demonstrate() throws InterruptedException, MqttException {
    awaitSubscription();
    terminal.line(
        "%d sensors publish every second. Query the table, and stop with Ctrl-C:%n  streams-examples/run lake sql --dir %s 'SELECT sensor, count(*), avg(watts) FROM Reading GROUP BY ALL'",
        Sensors.COUNT, lake.folder());
    while (true) {
      sensors.publish(Instant.now());
      Thread.sleep(1_000);
      bridge.requireAlive();
      lake.requireAlive();
    }
  }

  /** Runs the check and returns whether every assertion held. */
  boolean check() throws InterruptedException, MqttException {
    awaitSubscription();
    terminal.line("Load: %d sensors publish their readings", Sensors.COUNT);
    publish();
    awaitTable();
    terminal.line("Outage: the hub is killed, and the device stores the readings");
    hub.kill();
    publish();
    terminal.line("Crash: the device is killed, and the broker queues the readings");
    device.kill();
    publish();
    device.start(true);
    hub.start(true);
    terminal.line("Repetition: the sensors send their first readings again, and then new readings");
    sensors.publish(FIRST);
    publish();
    awaitTable();

    var findings = new Findings(terminal);
    List<String> rows = rows();
    Set<String> distinct = Set.copyOf(rows);
    findings.counted("rows in the table", rows.size(), published.size());
    findings.counted(
        "readings lost or changed",
        published.stream().filter(it -> !distinct.contains(it)).count(),
        0);
    findings.counted("readings doubled", rows.size() - distinct.size(), 0);
    bridge.fleetOperator().conclude(findings, lake.folder());
    return findings.report();
  }

  private void awaitSubscription() throws InterruptedException {
    lake.await(terminal, "the device has subscribed", device.api()::isSubscribed);
  }

  private void publish() throws MqttException {
    for (int i = 0; i < SECONDS_PER_STEP; i++) {
      published.addAll(sensors.publish(FIRST.plusSeconds(published.size() / Sensors.COUNT)));
    }
  }

  private void awaitTable() throws InterruptedException {
    lake.await(
        terminal,
        "the table has " + published.size() + " readings",
        () -> rows().size() >= published.size());
  }

  private List<String> rows() throws InterruptedException {
    return lake.documents("Reading").values().stream()
        .map(row ->
            row.get("sensor")
                + ","
                + OffsetDateTime.parse(Objects.requireNonNull(row.get("at")).replace(' ', 'T'))
                    .toEpochSecond()
                + ","
                + row.get("watts"))
        .toList();
  }
}
