package io.defradb.node.store;

import static io.defradb.node.testing.SyncHub.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.node.testing.SyncHub;
import io.defradb.objects.Id;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks over HTTP what sinks, relations and views see of evicted documents. */
@Tag("slow")
class EvictedDocumentsTest {
  private static final String SDL =
      "type Site @key(fields: [\"code\"]) { code: String name: String pumps: [Pump] }"
          + " type Pump { name: String site: Site }";

  @TempDir Path root;
  private SyncHub hub;
  private SyncHub edge;
  private JsonNode hubInfo;
  private int offset;

  @BeforeEach
  void start() throws Exception {
    hub = new SyncHub(root.resolve("hub"));
    hub.start(SDL);
    edge = new SyncHub(root.resolve("edge"));
    edge.start(SDL);
    hubInfo = hub.send("GET", "/p2p/info", "");
    edge.send("POST", "/p2p/replicators", "{\"Info\":" + hubInfo + "}");
  }

  @AfterEach
  void stop() {
    edge.close();
    hub.close();
  }

  @Test
  void givenAnEvictedKeyAndAConnectedKeeper_whenWritten_thenTheKeeperGetsTheNewState()
      throws Exception {
    ingest("upsert", "n", "first");
    ingest("upsert", "n", "second");
    ingest("upsert", "s", "first");
    evictAll("Site");

    assertThat(ingest("upsert", "n", "third").get("status").asText()).isEqualTo("updated");
    assertThatThrownBy(() -> ingest("truncate", "")).hasMessageContaining("has evicted");
    assertThat(
            names(
                edge, "mutation{update_Site(filter:{code:{_eq:'s'}},input:{name:'other'}){name}}"))
        .containsExactly("other");

    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> assertThat(names(hub, "{Site{name}}")).containsOnly("third", "other"));
    assertThat(ingest("truncate", "").get("status").asText()).isEqualTo("truncated");
    await().atMost(PATIENCE).until(() -> names(hub, "{Site{name}}").isEmpty());
  }

  @Test
  void givenAnEvictedKeyAndNoKeeper_whenIngested_thenOnlyItsRecordsAreRejected() throws Exception {
    String docId = ingest("upsert", "n", "first").get("docID").asText();
    evictAll("Site");
    stopHub();

    for (String operation : List.of("upsert", "create", "update", "delete")) {
      assertThatThrownBy(() -> ingest(operation, "n", "lost"))
          .as(operation)
          .hasMessageContainingAll("was evicted", docId, "p2p document sync");
    }
    assertThat(ingest("upsert", "s", "other").get("status").asText()).isEqualTo("created");
    assertThat(names(edge, "{Site{name}}")).containsExactly("other");
  }

  @Test
  void givenEvictedDocuments_thenRelationsAndViewsShowOnlyWhatIsStored() throws Exception {
    String site = ingest("upsert", "n", "north").get("docID").asText();
    edge.graphql("mutation{create_Pump(input:{name:'p',site:'" + site + "'}){name}}");
    String view = "{\"Query\":\"Site{name}\",\"SDL\":\"type %s {name: String}\"}";
    edge.send("POST", "/view", view.formatted("Live @materialized(if: false)"));
    edge.send("POST", "/view", view.formatted("Kept @materialized"));
    edge.send("POST", "/view/refresh", "");

    evictAll("Site");

    JsonNode pump = edge.graphql("{Pump{site_id site{name}}}").at("/Pump/0");
    assertThat(pump.get("site_id").asText()).isEqualTo(site);
    assertThat(pump.get("site").isNull()).isTrue();
    assertThat(names(edge, "{Pump(filter:{site:{name:{_eq:'north'}}}){name}}")).isEmpty();
    assertThat(names(edge, "{Live{name}}")).isEmpty();
    assertThat(names(edge, "{Kept{name}}")).containsExactly("north");
    edge.send("POST", "/view/refresh", "");
    assertThat(names(edge, "{Kept{name}}")).isEmpty();

    sync("Site", site);
    assertThat(names(edge, "{Pump{site{name}}}")).containsExactly("north");
    assertThat(names(edge, "{Site{pumps{name}}}")).containsExactly("p");

    evictAll("Pump");
    assertThat(edge.graphql("{Site{_count(pumps:{})}}").at("/Site/0/_count").asInt(-1)).isZero();
    assertThat(names(hub, "{Site{pumps{name}}}")).containsExactly("p");
  }

  @Test
  void givenAnEvictedKey_whenChangedByAFilterOrAsAnObject_thenTheEvictionIsNamed()
      throws Exception {
    record Site(@Id String code, String name) {}
    var sites = edge.client().collection(Site.class);
    sites.save(new Site("n", "north"));
    evictAll("Site");
    stopHub();

    assertThatThrownBy(() -> edge.graphql("mutation{delete_Site(filter:{code:{_eq:'n'}}){name}}"))
        .hasMessageContaining("was evicted");
    assertThatThrownBy(() -> sites.delete("n"))
        .isInstanceOfSatisfying(
            DefraException.class,
            it -> assertThat(it.code()).isEqualTo(ErrorCode.DOCUMENT_EVICTED));
    assertThatThrownBy(() -> sites.update("n", it -> it)).hasMessageContaining("was evicted");
    assertThat(sites.delete("s")).isFalse();
  }

  private void stopHub() {
    hub.close();
    await()
        .atMost(PATIENCE)
        .until(() ->
            edge.send("GET", "/p2p/status", "")
                .findValuesAsText("Connected")
                .equals(List.of("false")));
  }

  private void evictAll(String collection) throws Exception {
    String path = "/retention/" + collection;
    edge.send("PUT", path, "{\"evictAfter\":\"1s\",\"keepers\":[" + hubInfo + "]}");
    await().atMost(PATIENCE).until(() -> names(edge, "{" + collection + "{name}}").isEmpty());
    edge.send("DELETE", path, "");
  }

  private void sync(String collection, String docId) throws Exception {
    edge.send(
        "POST",
        "/p2p/documents/sync",
        "{\"collectionName\":\"%s\",\"docIDs\":[\"%s\"],\"timeout\":\"60s\"}"
            .formatted(collection, docId));
  }

  /** Sends one record as a sink does, and returns its result. */
  private JsonNode ingest(String operation, String code, String name) throws Exception {
    String document = operation.equals("delete") ? "" : ",\"document\":{\"name\":\"" + name + "\"}";
    return ingest(operation, ",\"key\":{\"code\":\"" + code + "\"}" + document);
  }

  private JsonNode ingest(String operation, String fields) throws Exception {
    String batch =
        """
        {"position":{"sink":"sites","clusterId":"c","topic":"sites","topicId":"t","partition":0},
         "digest":"d","operations":[
           {"op":"%s","collection":"Site","offset":%d%s}]}\
        """;
    byte[] body = batch.formatted(operation, offset++, fields).getBytes(StandardCharsets.UTF_8);
    return edge.client().call("POST", "/ingest", body).at("/results/0");
  }

  private static List<String> names(SyncHub node, String query) throws Exception {
    return node.graphql(query).findValuesAsText("name");
  }
}
