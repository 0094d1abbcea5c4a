package io.defradb.node.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.http.TestAuthority;
import io.defradb.mqtt.testing.Mosquitto;
import io.defradb.node.outage.LoopDisk;
import io.defradb.node.testing.Person;
import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Nodes in processes of their own, with a real broker. */
@Tag("long")
class MqttDeviceTest {
  private static final String SDL =
      "type Reading { id: String @generated  sensor: String  value: Int }";
  private static final String RULE = "{topic: plant/+sensor, collection: Reading, value: value}";
  private static final int MESSAGES = 6_000;
  private static final int KILLS = 3;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private static ConditionFactory soon() {
    return await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(50));
  }

  private String file(String broker) throws IOException {
    return Files.writeString(
            folder.resolve("mqtt.yaml"), "broker: " + broker + "\ntopics: [" + RULE + "]")
        .toString();
  }

  private static void awaitConnected(NodeProcess node) {
    soon()
        .untilAsserted(() ->
            assertThat(node.get("/mqtt").toString())
                .contains("\"connected\":true,\"problem\":\"\""));
  }

  private static void awaitProblem(NodeProcess node, String part) {
    soon()
        .untilAsserted(() -> assertThat(node.get("/mqtt").get("problem").asText()).contains(part));
  }

  private static List<String> values(NodeProcess node) throws Exception {
    return node.graphql("{Reading{value}}").findValuesAsText("value");
  }

  @Test
  void givenQos2_whenTheNodeIsKilled_thenEachMessageIsStoredOnce() throws Throwable {
    storeEachOnce(folder, () -> {}, NodeProcess::close);
  }

  @Test
  void givenQos2_whenThePowerIsCut_thenEachMessageIsStoredOnce() throws Throwable {
    try (var disk = new LoopDisk(folder)) {
      storeEachOnce(
          disk.folder(),
          disk::restorePower,
          node -> {
            disk.cutPower(node.pid(), List.of());
            node.close();
            disk.restorePower();
          });
    }
  }

  private void storeEachOnce(
      Path disk, Executable flush, ThrowingConsumer<NodeProcess> interruption) throws Throwable {
    try (var broker = new Mosquitto(folder.resolve("broker")).start();
        var node = new NodeProcess(disk.resolve("node"))) {
      node.start("--no-p2p", "--mqtt-file", file(broker.url()));
      awaitProblem(node, "no type Reading");
      node.addSchema(SDL);
      awaitConnected(node);
      node.stop();
      flush.execute();
      List<String> sent = IntStream.range(0, MESSAGES).mapToObj(Integer::toString).toList();
      for (int round = 0, part = MESSAGES / KILLS; round < KILLS; round++) {
        broker.publish("plant/pump", 2, sent.subList(round * part, (round + 1) * part));
        node.start();
        soon().until(() -> node.get("/mqtt").get("stored").asLong() > 0);
        interruption.accept(node);
      }
      broker.publish("plant/pump", 2, List.of("-1"));
      node.start();
      soon().until(() -> values(node).contains("-1"));
      assertThat(values(node).stream().map(Integer::valueOf).sorted().toList())
          .isEqualTo(IntStream.range(-1, MESSAGES).boxed().toList());
    }
  }

  @Test
  void givenABrokerWithTlsAndPasswords_thenOnlyANodeWithAllSecretsSubscribes() throws Exception {
    TestAuthority authority = TestAuthority.root();
    TestAuthority server = authority.server(TestAuthority.ec("secp256r1"));
    TestAuthority client = authority.client("device");
    Path ca = Files.writeString(folder.resolve("ca.pem"), authority.certificatePem());
    Path serverPem =
        Files.writeString(folder.resolve("server.pem"), server.certificatePem() + server.pkcs8());
    Path clientPem =
        Files.writeString(folder.resolve("client.pem"), client.certificatePem() + client.pkcs8());
    Path passwords = folder.resolve("passwords");
    assertThat(
            new ProcessBuilder(
                    "mosquitto_passwd", "-c", "-b", passwords.toString(), "device", "s3cret")
                .start()
                .waitFor())
        .isZero();
    int port = FreePorts.next();
    try (var broker = new Mosquitto(folder.resolve("broker"));
        var node = new NodeProcess(folder.resolve("node"))) {
      broker.start(
          "listener " + port + " 127.0.0.1",
          "cafile " + ca,
          "certfile " + serverPem,
          "keyfile " + serverPem,
          "require_certificate true",
          "password_file " + passwords);
      node.start(
          "--no-p2p",
          "--mqtt-file",
          file("mqtts://localhost:" + port),
          "--mqtt-username",
          "device");
      node.addSchema(SDL);
      awaitProblem(node, "TLS has failed");
      node.stop();
      node.start("--mqtt-ca-file", ca.toString(), "--mqtt-cert-file", clientPem.toString());
      awaitProblem(node, "does not authorize");
      node.stop();
      Path secrets =
          Files.writeString(folder.resolve("secrets.env"), "DEFRA_MQTT_PASSWORD=s3cret\n");
      node.start(
          "--mqtt-ca-file",
          ca.toString(),
          "--mqtt-cert-file",
          clientPem.toString(),
          "--secret-file",
          secrets.toString());
      awaitConnected(node);
      broker.publish("plant/pump", 1, List.of("7"));
      soon().untilAsserted(() -> assertThat(values(node)).containsExactly("7"));
      assertThat(
              Files.readString(folder.resolve("node.log"))
                  + Files.readString(folder.resolve("node/config.yaml")))
          .doesNotContain("s3cret");
    }
  }

  @Test
  void givenAFleetWithABroker_thenReadingsReachTheHubAndItsStatusShowsEachProblem()
      throws Exception {
    try (var broker = new Mosquitto(folder.resolve("broker")).start();
        var hub = new NodeProcess(folder.resolve("hub"));
        var device = new NodeProcess(folder.resolve("device"));
        var successor = new NodeProcess(folder.resolve("successor"))) {
      hub.start("--no-mdns");
      String yaml =
          """
          name: plants
          hubs: [{name: hub, address: %s}]
          schema: "%s"
          flows: [{collection: Reading, direction: up}]
          mqtt: {broker: "%s", topics: [%s]}
          """
              .formatted(hub.listenAddress(), SDL, broker.url(), RULE);
      long number = hub.sendText(Person.NOBODY, "POST", "/fleet/plan", yaml).get("number").asLong();
      hub.sendText(Person.NOBODY, "POST", "/fleet/apply?number=" + number, yaml);
      String invitation =
          "{'name':'pi','role':'device','labels':{},'uses':1,'lifetimeSeconds':3600}";
      device.start(
          "--no-mdns",
          "--join",
          hub.send("POST", "/fleet/invite", invitation).get("token").asText());
      awaitConnected(device);
      FleetFile.awaitState(hub, "pi", "ok");

      broker.publish("plant/pump", 1, List.of("1", "warm", "1"));
      soon().untilAsserted(() -> assertThat(values(hub)).containsExactly("1", "1"));
      soon()
          .untilAsserted(() ->
              assertThat(FleetFile.member(hub, "pi").toString())
                  .contains("failing", "1 MQTT message of Reading"));
      assertThat(device.get("/mqtt/rejected").findValuesAsText("payload")).containsExactly("warm");
      for (String path : List.of("/mqtt/rejected", "/mqtt/rejected/members")) {
        assertThat(hub.get(path).toString())
            .contains("\"member\":\"pi\"", "plant/pump", "not a number", "warm");
      }
      assertThat(FleetFile.member(hub, "pi").toString()).doesNotContain("warm");

      String corrected =
          yaml.replace("value: Int", "value: Int word: String")
              .replace("value: value", "value: word");
      String trial =
          new ObjectMapper()
              .writeValueAsString(
                  Map.of("rules", corrected, "topic", "plant/pump", "payload", "warm"));
      assertThat(hub.sendText(Person.NOBODY, "POST", "/mqtt/try", trial).findValuesAsText("word"))
          .containsExactly("warm");
      hub.sendText(Person.NOBODY, "POST", "/fleet/apply", corrected);
      soon()
          .untilAsserted(() ->
              assertThat(hub.graphql("{Reading{word}}").findValuesAsText("word")).contains("warm"));
      FleetFile.awaitState(hub, "pi", "ok");
      soon().untilAsserted(() -> assertThat(hub.get("/mqtt/rejected")).isEmpty());
      device.close();
      broker.publish("plant/pump", 1, List.of("2"));
      hub.send("POST", "/fleet/revoke", "{'name':'pi','keepCommits':true,'confirm':true}");
      successor.start(
          "--no-mdns",
          "--join",
          hub.send("POST", "/fleet/invite", invitation).get("token").asText());
      soon()
          .untilAsserted(() ->
              assertThat(hub.graphql("{Reading{word}}").findValuesAsText("word")).contains("2"));

      broker.close();
      soon()
          .untilAsserted(() ->
              assertThat(FleetFile.member(hub, "pi").toString())
                  .contains("MQTT: the broker is unavailable"));
    }
  }
}
