package io.defradb.system.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Sends one record through the packaged node and connectors, with a real broker and worker. */
class RoundTripSystemTest {
  @Test
  void givenARecord_whenBothConnectorsRun_thenItBecomesADocumentAndOneEvent() throws Exception {
    TestCluster cluster = TestCluster.open();
    String collection = TestCluster.fresh("Lake");
    cluster.node.addSchema("type " + collection + " { id: String depth: Int }");
    String source = cluster.addSource(collection, Map.of());
    try (Topic records = Topic.create(cluster, TestCluster.fresh("records"), 1);
        Topic events = new Topic(cluster, source + "." + collection)) {
      records.write("{\"id\":\"Baikal\"}", "{\"depth\":1642}");
      records.flush();
      cluster.addSink(records.name(), collection, Map.of());

      List<Topic.Event> read = events.read(1, Duration.ofMinutes(3));

      assertThat(read).hasSize(1);
      JsonNode after = read.get(0).value().path("after");
      assertThat(after.path("id").asText()).isEqualTo("Baikal");
      assertThat(after.path("depth").asInt()).isEqualTo(1642);
      assertThat(cluster.documents(collection, "depth")).hasToString("[{\"depth\":1642}]");
    }
  }
}
