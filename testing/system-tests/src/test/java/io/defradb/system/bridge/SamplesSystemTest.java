package io.defradb.system.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the sample files for standalone workers, changing only the node's address. */
@Tag("long")
class SamplesSystemTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private static TestCluster testCluster;

  @BeforeAll
  static void open() throws Exception {
    testCluster = TestCluster.open();
  }

  @Test
  void givenTheSampleForDebezium_whenATableChanges_thenACollectionIsMadeAndFollowsIt()
      throws Exception {
    Map<String, String> sample = sample("debezium-sink.properties");
    try (Topic table = Topic.create(testCluster, sample.get("topics"), 1)) {
      testCluster.connect.put(sample.get("name"), sample);
      table.write(key(1), change("c", "null", "{\"id\":1,\"name\":\"Ann\"}"));
      table.write(key(2), change("c", "null", "{\"id\":2,\"name\":\"Bob\"}"));
      table.write(key(1), change("u", "null", "{\"id\":1,\"name\":\"Anna\",\"due\":\"B88=\"}"));
      table.write(key(2), change("d", "{\"id\":2,\"name\":\"Bob\"}", "null"));
      table.write(key(2), null);
      table.write(key(3), change("c", "null", "{\"id\":3,\"name\":null}"));
      table.flush();
      await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .untilAsserted(() ->
              assertThat(
                      testCluster
                          .node
                          .graphql("{ Customer(order: {id: ASC}) { id name due } }", Map.of())
                          .path("Customer"))
                  .extracting(row -> row.get("id") + " " + row.get("name") + " " + row.get("due"))
                  .containsExactly("1 \"Anna\" \"19.99\"", "3 null null"));
    } finally {
      testCluster.connect.call("DELETE", "/connectors/" + sample.get("name"), "");
    }
  }

  @Test
  void givenTheSampleForAirports_whenADocumentIsMade_thenItsEventIsInTheTopicThatTheSampleNames()
      throws Exception {
    Map<String, String> sample = sample("airports-source.properties");
    testCluster.node.addSchema("type Airport { iata: String name: String }");
    testCluster.node.graphql(
        "mutation { create_Airport(input: {iata: \"BER\"}) { _docID } }", Map.of());
    testCluster.connect.put(sample.get("name"), sample);
    try (Topic events = new Topic(testCluster, sample.get("topic.prefix") + ".Airport")) {
      assertThat(events.read(1, PATIENCE))
          .extracting(event -> event.after().path("iata").asText())
          .containsExactly("BER");
    } finally {
      testCluster.connect.call("DELETE", "/connectors/" + sample.get("name"), "");
    }
  }

  private static Map<String, String> sample(String file) throws IOException {
    var properties = new Properties();
    try (Reader reader =
        Files.newBufferedReader(
            testCluster.settings.home().resolve("config/connect").resolve(file))) {
      properties.load(reader);
    }
    Map<String, String> sample = new TreeMap<>();
    properties.forEach((key, value) -> sample.put(key.toString(), value.toString()));
    sample.put("defradb.url", testCluster.settings.nodeUrl());
    return sample;
  }

  private static String key(int id) {
    return """
    {"schema":{"type":"struct","fields":[{"field":"id","type":"int32"}]},"payload":{"id":%d}}\
    """
        .formatted(id);
  }

  /** Returns a change event of a table with a numeric column and a column with a default. */
  private static String change(String operation, String before, String after) {
    String row =
        """
        "type":"struct","optional":true,"fields":[{"field":"id","type":"int32"},
         {"field":"name","type":"string","optional":true,"default":"unknown"},
         {"field":"due","type":"bytes","optional":true,
          "name":"org.apache.kafka.connect.data.Decimal","parameters":{"scale":"2"}}]\
        """;
    return """
    {"schema":{"type":"struct","fields":[{"field":"before",%s},{"field":"after",%s},
      {"field":"op","type":"string"},
      {"field":"source","type":"struct","fields":[{"field":"table","type":"string"}]}]},
     "payload":{"before":%s,"after":%s,"op":"%s","source":{"table":"customers"}}}\
    """
        .formatted(row, row, before, after, operation);
  }
}
