package io.defradb.connect.sink;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.testing.Seeds;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** The positions of both connectors on two real nodes. {@code -Dhubs.seeds} runs more histories. */
@Tag("slow")
class HubSwitchTest {
  private static HubPair hubs;

  @BeforeAll
  static void start(@TempDir Path folder) throws InterruptedException {
    hubs = new HubPair(folder);
  }

  @AfterAll
  static void stop() {
    hubs.close();
  }

  @ParameterizedTest
  @Seeds(name = "hubs", count = 8)
  void givenDelaysLossesAndRestarts_whenAllIsDelivered_thenHubsAndEventsEqualTheRecords(long seed)
      throws InterruptedException {
    new HubHistory(hubs, seed).run(80, seed % 4 == 0);
  }

  @Test
  void givenABatchThatAFrozenHubGetsLate_whenItHasNewerCommitsOfAnotherHub_thenItIsRejected()
      throws InterruptedException {
    for (int hub = 0; hub < 2; hub++) {
      hubs.hub(hub).client().addSchema("type Late { id: String value: Int }");
    }
    JsonNode feed = hubs.hub(0).client().changesInfo();
    String fence =
        ",'fence':{'seq':"
            + feed.path("newestSeq")
            + ",'time':'"
            + Instant.parse(feed.path("time").asText()).minusSeconds(60)
            + "'}";
    hubs.post(0, "/ingest", batch("Late", 0, "'document':{'value':0}", fence));
    hubs.post(1, "/ingest", batch("Late", 2, "'document':{'value':2}", ""));
    hubs.replicate(1, "Late", () -> true);

    assertThatThrownBy(
            () -> hubs.post(0, "/ingest", batch("Late", 1, "'document':{'value':1}", fence)))
        .hasMessageContaining("the batch was delayed");
  }

  @Test
  void givenAFloatCounter_whenAnIncrementMustCountOnce_thenItIsRejected()
      throws InterruptedException {
    hubs.hub(0).client().addSchema("type Sum { id: String sum: Float @crdt(type: pncounter) }");
    assertThatThrownBy(() ->
            hubs.post(0, "/ingest", batch("Sum", 0, "'recordId':'0','increments':{'sum':1.5}", "")))
        .hasMessageContaining("the counter is not an Int");
  }

  private static String batch(String collection, long offset, String operation, String more) {
    return "{'position':{'sink':'"
        + collection
        + "','clusterId':'','topic':'t','topicId':'','partition':0},'operations':[{'op':'upsert','collection':'"
        + collection
        + "','offset':"
        + offset
        + ",'key':{'id':'a'},"
        + operation
        + "}]"
        + more
        + "}";
  }
}
