package io.defradb.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.acp.Principal;
import io.defradb.fleet.mqtt.MqttIntake;
import io.defradb.fleet.mqtt.MqttIntake.Count;
import io.defradb.fleet.mqtt.MqttIntake.Rejection;
import io.defradb.fleet.mqtt.MqttSource;
import io.defradb.fleet.yaml.MqttReader;
import io.defradb.mqtt.testing.Mosquitto;
import io.defradb.mqtt.wire.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A subscriber with a real broker. */
@Tag("slow")
class MqttSubscriberTest {
  private static final String SDL =
      """
      type Sample { id: String @generated  sensor: String  value: Float  at: DateTime }
      type Reading @key(fields: ["sensor", "n"]) { sensor: String  n: Int  value: Float  at: DateTime }
      type State @key(fields: ["device"]) { device: String  on: Boolean }
      """;

  private static final String RULES =
      """
        - {topic: plain/+sensor, collection: Sample, value: value, time: at}
        - {topic: keyed/+sensor, collection: Reading, time: at}
        - {topic: state/bridge, ignore: true}
        - {topic: state/+device, collection: State, value: on, update: true}
      """;

  private Site site = new Site(SDL);
  private Mosquitto broker;
  private MqttSubscriber subscriber;
  private volatile MqttSource source;

  @BeforeEach
  void startBroker(@TempDir Path folder) throws IOException {
    broker = new Mosquitto(folder).start();
  }

  @AfterEach
  void stop() {
    Optional.ofNullable(subscriber).ifPresent(MqttSubscriber::close);
    Optional.ofNullable(broker).ifPresent(Mosquitto::close);
  }

  private void configure(String url, String version, String rules) {
    source =
        MqttReader.parse("broker: %s\nversion: %s\ntopics:\n%s".formatted(url, version, rules));
  }

  private void start() {
    subscriber =
        new MqttSubscriber(
            site.database(),
            () -> Optional.of(source),
            Credentials.NONE,
            Principal.ANONYMOUS,
            InstantSource.system(),
            Thread::new);
    subscriber.start();
  }

  private void subscribe(String url, String version) {
    configure(url, version, RULES);
    start();
    awaitProblem("");
  }

  private static ConditionFactory soon() {
    return await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20));
  }

  private void awaitProblem(String part) {
    soon()
        .untilAsserted(() -> {
          MqttIntake.Status status = subscriber.status();
          assertThat(
                  part.isEmpty()
                      ? status.isConnected() && status.problem().isEmpty()
                      : status.problem().contains(part))
              .as("%s", status)
              .isTrue();
        });
  }

  private void awaitCount(Count count, long expected) {
    soon()
        .untilAsserted(
            () -> assertThat(subscriber.status().counts()).containsEntry(count, expected));
  }

  private static List<String> readings(int count) {
    return IntStream.range(0, count).mapToObj("{\"n\":%d,\"value\":21.5}"::formatted).toList();
  }

  @ParameterizedTest
  @CsvSource({"5,0", "5,1", "5,2", "3.1.1,0", "3.1.1,1", "3.1.1,2"})
  void givenEqualReadings_whenTheyArePublished_thenEachIsADocument(String version, int qos)
      throws Exception {
    subscribe(broker.url(), version);
    broker.publish("plain/pump", qos, Collections.nCopies(200, "21.5"));
    awaitCount(Count.STORED, 200);
    assertThat(site.values("Sample", "sensor", "value"))
        .hasSize(200)
        .containsOnly("[\"pump\",21.5]");
    assertThat(site.values("Sample", "at")).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @CsvSource({
    "5,2,plain,Sample",
    "3.1.1,2,plain,Sample",
    "5,1,keyed,Reading",
    "3.1.1,1,keyed,Reading"
  })
  void givenQos2OrAKey_whenAcknowledgementsAreLostAndTheNodeRestarts_thenNoMessageIsStoredTwice(
      String version, int qos, String topic, String type) throws Exception {
    try (var link = new LossyLink(broker.port())) {
      subscribe(link.url(), version);
      link.dropAcknowledgements();
      broker.publish(
          topic + "/pump", qos, qos == 2 ? Collections.nCopies(10, "21.5") : readings(10));
      awaitCount(Count.STORED, 10);
      soon().until(() -> link.droppedBytes() >= 40);
      subscriber.close();
      List<String> before = site.values(type, "at");
      link.reset();
      start();
      awaitCount(Count.REPEATED, 10);
      broker.publish(topic + "/fan", qos, qos == 2 ? List.of("21.5") : readings(1));
      awaitCount(Count.STORED, 1);
      assertThat(site.values(type, "at")).hasSize(11).containsAll(before);
    }
  }

  @Test
  void givenAStoredSession_whenTheNodeIsDown_thenItGetsTheMessagesLater() throws Exception {
    subscribe(broker.url(), "5");
    subscriber.close();
    broker.publish("keyed/pump", 1, readings(3000));
    start();
    awaitCount(Count.STORED, 3000);
    assertThat(site.account()).isEmpty();
  }

  @Test
  void givenABrokerWithoutAStore_whenItRestarts_thenTheLossOfTheSessionIsReported()
      throws Exception {
    subscribe(broker.url(), "5");
    broker.close();
    awaitProblem("unavailable");
    broker.start();
    awaitProblem("");
    assertThat(site.account()).containsExactly("mqtt_session_lost 1");
    broker.publish("keyed/pump", 1, readings(1));
    awaitCount(Count.STORED, 1);
  }

  @Test
  void givenMessagesThatDoNotFit_thenTheOthersAreStoredAndACorrectedRuleStoresWhatFitsLater()
      throws Exception {
    subscribe(broker.url(), "5");
    broker.publish(
        "keyed/pump",
        2,
        List.of(
            "{\"n\":1,\"value\":1}",
            "{\"n\":2,\"value\":2,\"rssi\":-70}",
            "{\"n\":1,\"value\":3}",
            "offline",
            "{\"value\":5}",
            "{\"n\":6,\"value\":6}"));
    broker.publish(new byte[3 << 20], "-t", "keyed/pump", "-q", "1", "-s");
    awaitCount(Count.REJECTED, 5);
    assertThat(site.values("Reading", "n", "value")).containsExactlyInAnyOrder("[1,1]", "[6,6]");
    assertThat(subscriber.rejections(0, 10))
        .extracting(Rejection::reason)
        .satisfiesExactly(
            reason -> assertThat(reason).contains("no field", "rssi"),
            reason -> assertThat(reason).contains("same key"),
            reason -> assertThat(reason).contains("JSON"),
            reason -> assertThat(reason).contains("lacks a field of the key"),
            reason -> assertThat(reason).contains("larger than"));
    assertThat(site.account()).containsExactly("mqtt_rejected 5");

    configure(
        broker.url(),
        "5",
        "  - {topic: keyed/+sensor, collection: Reading, fields: [n, value], update: true}");
    soon().untilAsserted(() -> assertThat(site.account()).containsExactly("mqtt_rejected 3"));

    assertThat(site.values("Reading", "n", "value"))
        .containsExactlyInAnyOrder("[1,3]", "[2,2]", "[6,6]");
    assertThat(subscriber.retry()).isEqualTo(new MqttIntake.Retry(0, 3));
    assertThat(subscriber.discard(3)).isEqualTo(1);
    assertThat(subscriber.rejections(0, 10)).extracting(Rejection::number).containsExactly(4L, 5L);
  }

  @Test
  void givenMoreKeptMessagesThanAreKept_thenTheNewestStayAndAllAreCounted() throws Exception {
    subscribe(broker.url(), "5");
    int count = KeptMessages.COUNT_MAX + 50;
    broker.publish("plain/pump", 1, Collections.nCopies(count, "warm"));
    awaitCount(Count.REJECTED, count);
    assertThat(subscriber.status().kept()).isEqualTo(KeptMessages.COUNT_MAX);
    assertThat(subscriber.rejections(0, 1)).extracting(Rejection::number).containsExactly(51L);
    assertThat(site.account()).containsExactly("mqtt_rejected " + count);
  }

  @Test
  void givenRetainedMessages_whenTheNodeSubscribes_thenStatesAreStoredAndReadingsAreNot()
      throws Exception {
    for (String topic : List.of("plain/pump", "state/lamp", "state/bridge")) {
      broker.publish(new byte[] {'1'}, "-t", topic, "-q", "1", "-r", "-s");
    }
    subscribe(broker.url(), "3.1.1");
    awaitCount(Count.IGNORED, 2);
    awaitCount(Count.STORED, 1);
    assertThat(site.values("State", "device", "on")).containsExactly("[\"lamp\",true]");
    broker.publish("state/lamp", 1, List.of("OFF"));
    awaitCount(Count.STORED, 2);
    assertThat(site.values("State", "on")).containsExactly("[false]");
    assertThat(site.values("Sample", "value")).isEmpty();
  }

  @Test
  void givenAFullCollection_thenNothingIsAcknowledgedUntilItHasRoom() throws Exception {
    subscribe(broker.url(), "5");
    site.setFull("Sample", true);
    broker.publish("plain/pump", 1, Collections.nCopies(30, "21.5"));
    awaitProblem("not acknowledged");
    subscriber.close();
    site.setFull("Sample", false);
    start();
    awaitCount(Count.STORED, 30);
    awaitProblem("");
    assertThat(site.values("Sample", "value")).hasSize(30);
  }

  @Test
  void givenNoRuleThatFitsItsType_thenMessagesWaitAtTheBroker() throws Exception {
    subscribe(broker.url(), "5");
    configure(broker.url(), "5", "  - {topic: plain/+sensor, collection: Sample, value: valeu}");
    awaitProblem("no field \"valeu\"");
    broker.publish("plain/pump", 1, List.of("1", "2"));
    configure(broker.url(), "5", RULES);
    awaitCount(Count.STORED, 2);
  }

  @Test
  void givenARemovedRule_thenTheBrokerNoLongerSendsItsMessages() throws Exception {
    subscribe(broker.url(), "5");
    subscriber.close();
    configure(broker.url(), "5", "  - {topic: keyed/+sensor, collection: Reading}");
    start();
    awaitProblem("");
    broker.publish("plain/pump", 1, List.of("1"));
    broker.publish("keyed/pump", 1, readings(1));
    awaitCount(Count.STORED, 1);
    assertThat(subscriber.status().counts()).containsEntry(Count.REJECTED, 0L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"5", "3.1.1"})
  void givenABacklogWithQos2_whenTheBrokerIsRestarted_thenEachMessageIsStoredOnce(String version)
      throws Exception {
    String[] settings = {"persistence true", "max_inflight_messages 1000"};
    broker.close();
    broker.start(settings);
    subscribe(broker.url(), version);
    subscriber.close();
    broker.publish("plain/pump", 2, IntStream.range(0, 6_000).mapToObj(Integer::toString).toList());
    start();
    soon().until(() -> subscriber.status().counts().get(Count.STORED) > 1_500);

    broker.close();
    broker.start(settings);
    broker.publish("plain/pump", 2, List.of("-1"));

    soon().until(() -> site.values("Sample", "value").contains("[-1]"));
    assertThat(site.values("Sample", "value")).hasSize(6_001).doesNotHaveDuplicates();
    assertThat(site.account()).isEmpty();
  }

  @Test
  void givenWaitingMessages_whenTheClientIdChangesAndChangesBack_thenEachIsStoredOnce()
      throws Exception {
    subscribe(broker.url(), "5");
    MqttSource first = source;
    subscriber.close();
    broker.publish("plain/pump", 2, Collections.nCopies(50, "1"));

    source = first.orClientId("gateway");
    start();
    awaitProblem("");
    broker.publish("plain/pump", 2, Collections.nCopies(50, "2"));
    awaitCount(Count.STORED, 100);
    assertThat(subscriber.status().warnings())
        .singleElement()
        .asString()
        .contains("session has ended");
    subscriber.close();
    source = first;
    start();
    awaitProblem("");
    broker.publish("plain/pump", 2, List.of("3"));

    soon().until(() -> site.values("Sample", "value").contains("[3]"));
    assertThat(site.values("Sample", "value")).hasSize(101);
  }

  @Test
  void givenAnOlderRetainedState_whenTheFilterChanges_thenTheNewerStateStays() throws Exception {
    subscribe(broker.url(), "5");
    broker.publish(new byte[] {'1'}, "-t", "state/lamp", "-q", "1", "-r", "-s");
    broker.publish("state/lamp", 1, List.of("0"));
    awaitCount(Count.STORED, 2);

    configure(broker.url(), "5", RULES.replace("state/+device", "state/#device"));

    awaitCount(Count.IGNORED, 1);
    assertThat(site.values("State", "on")).containsExactly("[false]");
  }

  @Test
  void givenAPropertyNamedLikeTheGeneratedField_thenEqualEventsAreKeptAsRejected()
      throws Exception {
    configure(broker.url(), "5", "  - {topic: door, collection: Sample}");
    start();
    awaitProblem("");

    broker.publish("door", 2, Collections.nCopies(3, "{\"id\":\"door1\",\"value\":1}"));

    awaitCount(Count.REJECTED, 3);
    assertThat(subscriber.rejections(0, 1).get(0).reason()).contains("generated field");
  }

  @Test
  void givenAPathThatNoMessageHas_thenTheStatusWarnsUntilAMessageHasIt() throws Exception {
    configure(
        broker.url(),
        "5",
        "  - {topic: keyed/+sensor, collection: Sample, fields: {value: value, at: Time}}");
    start();
    awaitProblem("");

    broker.publish("keyed/pump", 1, readings(10));
    awaitCount(Count.STORED, 10);
    assertThat(subscriber.status().warnings()).singleElement().asString().contains("has had Time");

    broker.publish("keyed/pump", 1, List.of("{\"Time\":\"2026-01-01T00:00:00Z\"}"));
    awaitCount(Count.STORED, 11);
    assertThat(subscriber.status().warnings()).isEmpty();
  }

  @Test
  void givenABrokerThatReturnsToAnOlderSession_thenTheNewerFilterIsSubscribedAgain(
      @TempDir Path other) throws Exception {
    broker.close();
    broker = new Mosquitto(other).start("persistence true");
    configure(broker.url(), "5", RULES.replace("keyed/", "former/"));
    start();
    awaitProblem("");
    broker.close();
    awaitProblem("unavailable");
    byte[] older = Files.readAllBytes(other.resolve("mosquitto.db"));
    configure(broker.url(), "5", RULES);
    broker.start("persistence true");
    awaitProblem("");
    broker.close();
    awaitProblem("unavailable");

    Files.write(other.resolve("mosquitto.db"), older);
    broker.start("persistence true");
    awaitProblem("");
    broker.publish("keyed/pump", 2, readings(10));

    awaitCount(Count.STORED, 10);
  }

  @Test
  void givenAnOlderRetainedState_whenAnotherNodeContinuesTheSession_thenItIsIgnored()
      throws Exception {
    configure(broker.url(), "5", RULES);
    source = source.orClientId("site");
    start();
    awaitProblem("");
    broker.publish(new byte[] {'1'}, "-t", "state/lamp", "-q", "1", "-r", "-s");
    broker.publish("state/lamp", 1, List.of("0"));
    awaitCount(Count.STORED, 2);
    subscriber.close();

    site = new Site(SDL);
    start();

    awaitCount(Count.IGNORED, 1);
    assertThat(site.values("State", "on")).isEmpty();
  }
}
