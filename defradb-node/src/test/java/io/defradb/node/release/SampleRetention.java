package io.defradb.node.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The part of the stored samples that format 2 adds: policies, markers, cuts and gaps. */
record SampleRetention(SampleStore store) {
  static final List<String> READS =
      List.of(
          "nobody {Meter(order:{name:ASC}){name total _version{cid height}}}",
          "nobody {Stock{sku amount}}",
          "nobody GET /api/v0/p2p/digest?collections=Meter,Stock");

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String AFTER_KAFKA = "\"connector\":\"lake\",\"acceptLimits\":true}";
  private static final int INCREMENTS = 9;

  /** Evicts one document and cuts another. Call it before any consumer is registered. */
  void fill() throws IOException, InterruptedException {
    send(
        "POST",
        "/schema",
        "type Meter {name: String total: Int @crdt(type: pncounter)}"
            + " type Stock @key(fields: [\"sku\"]) {sku: String amount: Int}");
    store.create("Stock", "sku:'evicted',amount:1");
    store.create("Meter", "name:'cut'");
    for (int i = 0; i < INCREMENTS; i++) {
      increment();
    }
    send("PUT", "/retention/Stock", "{\"evictAfter\":\"1s\"," + AFTER_KAFKA);
    send("PUT", "/retention/Meter", "{\"keepHistory\":\"2\"," + AFTER_KAFKA);
    JsonNode feed = send("GET", "/changes/info", "");
    send(
        "PUT",
        "/changes/consumers/lake-0",
        """
        {"feedId":%1$s,"seq":%2$s,"ttlSeconds":600,"delivery":{"connector":"lake","shardCount":1,
         "shards":[0],"readSeq":%2$s,"collections":{
           "Meter":{"afterSeq":0,"throughSeq":%2$s,"obstacle":""},
           "Stock":{"afterSeq":0,"throughSeq":%2$s,"obstacle":""}}}}\
        """
            .formatted(feed.get("feedId"), feed.get("newestSeq")));
    await().atMost(Duration.ofMinutes(2)).untilAsserted(this::checkStatus);
    send("DELETE", "/changes/consumers/lake-0", "");
    store.create("Stock", "sku:'undelivered',amount:2");
  }

  /** Checks that the policies, the marker and the cut still apply. */
  void check() throws IOException, InterruptedException {
    checkStatus();
    assertThatThrownBy(() -> store.create("Stock", "sku:'evicted',amount:5"))
        .hasMessageContaining("was evicted from this node");
    assertThat(increment()).contains("\"total\":" + (INCREMENTS + 1));
  }

  private void checkStatus() throws IOException, InterruptedException {
    JsonNode status = send("GET", "/retention", "");
    assertThat(status.findValuesAsText("connector")).containsExactly("lake", "lake");
    assertThat(status.findValuesAsText("evictedDocuments")).containsExactly("0", "1");
    assertThat(status.findValuesAsText("cutCommits")).containsExactly("6", "0");
  }

  private String increment() throws IOException, InterruptedException {
    return store.graphql("nobody", "mutation{update_Meter(input:{total:1}){total}}");
  }

  private JsonNode send(String method, String path, String body)
      throws IOException, InterruptedException {
    return JSON.readTree(store.send("nobody", method, "/api/v0" + path, body));
  }
}
