package io.defradb.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.defradb.fleet.mqtt.MqttIntake.Count;
import io.defradb.mqtt.testing.Mosquitto;
import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** A subscriber with RabbitMQ and NATS, which number their packets in other ways than Mosquitto. */
@Tag("long")
@ParameterizedClass
@ValueSource(strings = {"rabbitmq", "nats"})
class OtherBrokersTest {
  private static final Path PROGRAMS = Path.of(System.getProperty("user.home"), ".cache/defradb");
  private static final List<Process> PROCESSES = new ArrayList<>();
  private static int port;
  private static Mosquitto publisher;

  private final String broker;
  private final String prefix = "t" + UUID.randomUUID().toString().substring(0, 8);
  private final Site site =
      new Site(
          "type Sample { id: String @generated  value: Float } type State { device: String @key  on: Boolean }"
              + " type Reading @key(fields: [\"n\"]) { n: Int  value: Float }");

  OtherBrokersTest(String broker) {
    this.broker = broker;
  }

  @BeforeParameterizedClassInvocation
  static void start(String broker, @TempDir Path folder) throws Exception {
    publisher =
        new Mosquitto(
            folder.resolve("publisher")); // it only publishes, to the port of the other broker
    port = publisher.port();
    Path config = folder.resolve("broker.conf");
    if (broker.equals("nats")) {
      Files.writeString(
          config,
          "server_name: test\nlisten: 127.0.0.1:%s\njetstream { store_dir: \"%s\" }\nmqtt { listen: 127.0.0.1:%s }\n"
              .formatted(FreePorts.next(), folder, port));
      launch(folder, Map.of(), "nats/usr/sbin/nats-server", "-c", config.toString());
    } else {
      Files.writeString(
          config,
          "listeners.tcp = none\ndistribution.listener.interface = 127.0.0.1\nmqtt.listeners.tcp.1 = 127.0.0.1:"
              + port
              + "\n");
      Map<String, String> settings =
          Map.of(
              "HOME",
              folder.toString(),
              "ERL_EPMD_PORT",
              "" + FreePorts.next(),
              "ERL_EPMD_ADDRESS",
              "127.0.0.1",
              "RABBITMQ_NODENAME",
              "test@localhost",
              "RABBITMQ_DIST_PORT",
              "" + FreePorts.next(),
              "RABBITMQ_CONFIG_FILE",
              config.toString(),
              "RABBITMQ_ENABLED_PLUGINS_FILE",
              Files.writeString(folder.resolve("plugins"), "[rabbitmq_mqtt].").toString(),
              "RABBITMQ_MNESIA_BASE",
              folder.resolve("data").toString(),
              "RABBITMQ_LOG_BASE",
              folder.toString(),
              "PATH",
              PROGRAMS.resolve("rabbitmq-server/bin") + ":" + System.getenv("PATH"));
      launch(folder, settings, "rabbitmq-server/bin/epmd");
      launch(folder, settings, "rabbitmq-server/lib/rabbitmq/sbin/rabbitmq-server");
    }
    await()
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptions()
        .untilAsserted(() -> publisher.publish("ready", 1, List.of("1")));
  }

  private static void launch(
      Path folder, Map<String, String> environment, String program, String... arguments)
      throws IOException {
    assumeThat(PROGRAMS.resolve(program)).as(program).isExecutable();
    var builder =
        new ProcessBuilder(
            Stream.concat(Stream.of(PROGRAMS.resolve(program).toString()), Stream.of(arguments))
                .toList());
    builder.environment().putAll(environment);
    PROCESSES.add(
        builder
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log" + PROCESSES.size()).toFile())
            .start());
  }

  @AfterParameterizedClassInvocation
  static void stop() {
    for (Process process : PROCESSES) {
      List<ProcessHandle> all =
          Stream.concat(process.descendants(), Stream.of(process.toHandle())).toList();
      all.forEach(ProcessHandle::destroyForcibly);
      process.onExit().join();
    }
    PROCESSES.clear();
  }

  private MqttSubscriber subscribe(String url) {
    String many =
        IntStream.range(0, 20)
            .mapToObj(i -> "- {topic: P/many/%s, collection: Sample, value: value}\n".formatted(i))
            .collect(Collectors.joining());
    String rules =
        """
        - {topic: P/plain/+, collection: Sample, value: value}
        - {topic: P/keyed, collection: Reading}
        - {topic: P/state/+device, collection: State, value: on, update: true}
        - {topic: P/both/+/x, collection: Sample, value: value}
        - {topic: P/both/x/+, collection: Sample, value: value}
        """;
    return site.subscribe(
        "broker: %s\nversion: %s\nqos: %s\ntopics:\n%s"
            .formatted(
                url,
                broker.equals("nats") ? "3.1.1" : "5",
                broker.equals("nats") ? 1 : 2,
                (rules + many).replace("P/", prefix + "/")));
  }

  private static void awaitCount(MqttSubscriber subscriber, Count count, long expected) {
    await()
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(20))
        .untilAsserted(
            () -> assertThat(subscriber.status().counts()).containsEntry(count, expected));
  }

  private static List<String> readings(int count) {
    return IntStream.range(0, count).mapToObj("{\"n\":%d,\"value\":21.5}"::formatted).toList();
  }

  @Test
  void givenEqualReadingsAndManyFilters_thenEachMessageIsOneDocument() throws Exception {
    try (var subscriber = subscribe(publisher.url())) {
      publisher.publish(prefix + "/plain/pump", 1, Collections.nCopies(200, "21.5"));
      publisher.publish(prefix + "/both/x/x", 1, List.of("1"));
      publisher.publish(prefix + "/many/19", 1, List.of("2"));

      awaitCount(subscriber, Count.STORED, 202);
      assertThat(site.values("Sample", "value")).hasSize(202).containsOnlyOnce("[1]", "[2]");
      if (broker.equals("rabbitmq")) {
        await()
            .atMost(Duration.ofSeconds(30))
            .untilAsserted(() ->
                assertThat(String.join("\n", subscriber.status().warnings()))
                    .contains("only QoS 1", "1440 minutes"));
      }
    }
  }

  @Test
  void givenASwitch_whenItRepeatsItsStatesInNewConnections_thenNoneIsTakenForARepetition()
      throws Exception {
    for (int connection = 0; connection < 4; connection++) {
      try (var subscriber = subscribe(publisher.url())) {
        List<String> states = List.of("ON", "OFF", "ON", "OFF");
        for (int i = 0; i < states.size(); i++) {
          publisher.publish(prefix + "/state/lamp", 1, states.subList(i, i + 1));
          awaitCount(subscriber, Count.STORED, i + 1);
        }
      }
    }

    assertThat(site.account()).isEmpty();
  }

  @Test
  void givenAStoredSession_whenTheNodeIsDown_thenItGetsTheMessagesLater() throws Exception {
    subscribe(publisher.url()).close();
    publisher.publish(prefix + "/keyed", 1, readings(3000));

    try (var subscriber = subscribe(publisher.url())) {
      awaitCount(subscriber, Count.STORED, 3000);
      assertThat(site.account()).isEmpty();
    }
  }

  @Test
  void givenAKey_whenAcknowledgementsAreLost_thenNoMessageIsStoredTwice() throws Exception {
    try (var link = new LossyLink(port)) {
      try (var subscriber = subscribe(link.url())) {
        link.dropAcknowledgements();
        publisher.publish(prefix + "/keyed", 1, readings(10));
        awaitCount(subscriber, Count.STORED, 10);
      }
      link.reset();

      try (var subscriber = subscribe(link.url())) {
        awaitCount(subscriber, Count.REPEATED, 10);
        assertThat(site.values("Reading", "n")).hasSize(10);
      }
    }
  }
}
