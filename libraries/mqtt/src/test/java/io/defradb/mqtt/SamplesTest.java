package io.defradb.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.mqtt.testing.Mosquitto;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A day of mixed traffic passes through a real broker and the rules in {@code config/mqtt}. */
@Tag("slow")
class SamplesTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  @Test
  void givenADayOfThreeFamilies_thenEveryValueIsStoredAndNothingIsReported(@TempDir Path folder)
      throws Exception {
    Process script = new ProcessBuilder("python3", "src/test/resources/day.py").start();
    JsonNode day = JSON.readTree(script.getInputStream());
    String sdl = samples("graphql");
    var site = new Site(sdl);
    try (var broker = new Mosquitto(folder).start("upgrade_outgoing_qos true");
        var subscriber =
            site.subscribe(
                "broker: "
                    + broker.url()
                    + "\ntopics:\n"
                    + samples("yaml").replaceAll("(?m)^(broker|topics):.*\n", ""))) {
      for (Map.Entry<String, JsonNode> topic : day.get("messages").properties()) {
        broker.publish(
            topic.getKey(), 0, topic.getValue().valueStream().map(JsonNode::asText).toList());
      }
      broker.publish("shelly1/online", 1, List.of("false"));
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> site.values("Switch", "online").contains("[false]"));

      for (Map.Entry<String, JsonNode> type : day.get("values").properties()) {
        String[] fields =
            type.getValue()
                .valueStream()
                .flatMap(JsonNode::propertyStream)
                .map(Map.Entry::getKey)
                .distinct()
                .toArray(String[]::new);
        assertThat(site.values(type.getKey(), fields))
            .as(type.getKey())
            .containsExactlyInAnyOrderElementsOf(
                type.getValue().valueStream().map(it -> row(it, fields)).toList());
      }
      assertThat(site.values("Plug", "device", "on", "connection"))
          .contains("[\"plug1\",true,\"Online\"]");
      assertThat(site.values("ZigbeeDevice", "device", "state", "battery"))
          .containsExactlyInAnyOrder(
              "[\"room1\",null,87.5]", "[\"lamp\",\"ON\",null]", "[\"door\",null,12]");
      assertThat(subscriber.status().problem()).isEmpty();
      assertThat(subscriber.status().warnings()).isEmpty();
      assertThat(site.account()).isEmpty();
      Pattern.compile("#   (\\{.*)")
          .matcher(sdl)
          .results()
          .forEach(query -> site.execute(query.group(1)));
    }
  }

  private static String row(JsonNode values, String... fields) {
    return Stream.of(fields)
        .map(it -> String.valueOf(values.get(it)).replaceFirst("\\.0$", ""))
        .collect(Collectors.joining(",", "[", "]"));
  }

  private static String samples(String extension) throws IOException {
    var all = new StringBuilder();
    for (String family : List.of("tasmota", "zigbee2mqtt", "shelly")) {
      all.append(Files.readString(Path.of("../../config/mqtt", family + "." + extension)));
    }
    return all.toString();
  }
}
