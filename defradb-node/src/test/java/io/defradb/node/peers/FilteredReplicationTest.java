package io.defradb.node.peers;

import static io.defradb.node.testing.TestNodes.graphql;
import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replicators with a filter, between complete nodes connected over sockets. */
@Timeout(180)
@Tag("slow")
class FilteredReplicationTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String SCHEMA =
      "type Reading { site: String value: Int sensor: Sensor } "
          + "type Sensor { name: String readings: [Reading] } "
          + "type Note { text: String }";
  private static final String NORTH = site("north");

  @TempDir Path root;
  private DefraNode source;
  private DefraNode target;

  @BeforeEach
  void start() throws Exception {
    source = start("source");
    target = start("target");
  }

  @AfterEach
  void stop() {
    source.close();
    target.close();
  }

  private DefraNode start(String name) throws Exception {
    DefraNode node = DefraNode.start(TestNodes.networked(root.resolve(name), List.of()));
    sendRequest(node, "POST", "/api/v0/schema", SCHEMA);
    return node;
  }

  private static String site(String name) {
    return "{\"Reading\":{\"site\":{\"_eq\":\"" + name + "\"}}}";
  }

  private static String create(DefraNode node, String site, int value) throws Exception {
    String input = "{site: \\\"" + site + "\\\", value: " + value + "}";
    String created = graphql(node, "mutation { create_Reading(input: " + input + ") { _docID } }");
    return JSON.readTree(created).at("/data/create_Reading/0/_docID").asText();
  }

  private static void update(DefraNode node, String docId, String input) throws Exception {
    String arguments = "docID: \\\"" + docId + "\\\", input: " + input.replace("\"", "\\\"");
    assertThat(graphql(node, "mutation { update_Reading(" + arguments + ") { _docID } }"))
        .contains(docId);
  }

  private static void delete(DefraNode node, String docId) throws Exception {
    assertThat(
            graphql(node, "mutation { delete_Reading(docID: \\\"" + docId + "\\\") { _docID } }"))
        .contains(docId);
  }

  private HttpResponse<String> set(DefraNode to, String collections, String filter)
      throws Exception {
    return set(sendRequest(to, "GET", "/api/v0/p2p/info", "").body(), collections, filter);
  }

  /** Sets the replicator of a peer that need not run. An empty {@code filter} is omitted. */
  private HttpResponse<String> set(String info, String collections, String filter)
      throws Exception {
    String rest = filter.isEmpty() ? "" : ",\"Filter\":" + filter;
    return sendRequest(
        source,
        "POST",
        "/api/v0/p2p/replicators",
        "{\"Info\":" + info + ",\"Collections\":" + collections + rest + "}");
  }

  private void setFilter(String filter) throws Exception {
    HttpResponse<String> response = set(target, "[\"Reading\"]", filter);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
  }

  /** Returns the values of the readings, sorted. */
  private static List<Integer> values(DefraNode node) throws IOException, InterruptedException {
    JsonNode found =
        JSON.readTree(graphql(node, "query { Reading(order: {value: ASC}) { value } }"));
    return found.at("/data/Reading").findValues("value").stream().map(JsonNode::asInt).toList();
  }

  /** Returns the number of readings, including deleted ones. */
  private static int countAll(DefraNode node) throws Exception {
    String found = graphql(node, "query { Reading(showDeleted: true) { _docID } }");
    return JSON.readTree(found).at("/data/Reading").size();
  }

  /** Returns when the source has processed its whole log. */
  private void awaitIdle() {
    await()
        .atMost(PATIENCE)
        .until(() -> {
          JsonNode status =
              JSON.readTree(sendRequest(source, "GET", "/api/v0/p2p/status", "").body()).get(0);
          return status.get("Lag").asLong() == 0 && status.get("OwedDocuments").asLong() == 0;
        });
  }

  private void assertReplicated(Integer... expected) throws Exception {
    awaitIdle();
    assertThat(values(target)).containsExactly(expected);
  }

  @Test
  void givenAFilter_thenTheStatusNamesWhatItLeavesOutAndCountsWhatIsPending() throws Exception {
    create(source, "north", 1);
    String south = create(source, "south", 2);
    setFilter(NORTH);
    assertReplicated(1);
    target.close();
    create(source, "north", 3);

    JsonNode status =
        JSON.readTree(sendRequest(source, "GET", "/api/v0/p2p/status", "").body()).get(0);

    assertThat(status.get("Pending").asInt()).isOne();
    assertThat(status.get("Undelivered")).isEmpty();
    assertThat(status.at("/LeftOut/0/Count").asInt()).isOne();
    assertThat(status.at("/LeftOut/0/DocIDs/0").asText()).isEqualTo(south);
  }

  @Test
  void givenExistingAndNewDocuments_whenFiltered_thenOnlyMatchingOnesArrive() throws Exception {
    create(source, "north", 1);
    create(source, "south", 2);
    graphql(source, "mutation { create_Note(input: {text: \\\"whole\\\"}) { _docID } }");
    JsonNode info = JSON.readTree(sendRequest(target, "GET", "/api/v0/p2p/info", "").body());
    String address = info.get("Addrs").get(0).asText() + "/p2p/" + info.get("ID").asText();
    var client =
        new DefraClient(
            ClientSettings.anonymous("http://127.0.0.1:" + source.httpAddress().getPort()));
    client.setReplicator(
        address,
        List.of("Reading", "Note"),
        Map.of("Reading", Map.of("site", Map.of("_eq", "north"))));
    create(source, "south", 3);
    create(source, "north", 4);
    assertReplicated(1, 4);
    assertThat(graphql(target, "query { Note { text } }")).contains("whole");
    assertThat(client.replicators().get(0).get("Filter")).isEqualTo(JSON.readTree(NORTH));
  }

  @Test
  void givenADocumentThatCeasesToMatch_whenItMatchesAgain_thenTheTargetHasAllCommits()
      throws Exception {
    setFilter(NORTH);
    String docId = create(source, "north", 1);
    assertReplicated(1);
    update(source, docId, "{site: \"south\", value: 2}");
    assertReplicated(2);
    assertThat(graphql(target, "query { Reading { site } }")).contains("south");
    update(source, docId, "{value: 3}");
    update(source, docId, "{value: 4}");
    assertReplicated(2);
    update(source, docId, "{site: \"north\"}");
    assertReplicated(4);
    String commits = "query { commits(docID: \\\"" + docId + "\\\", order: {cid: ASC}) { cid } }";
    assertThat(graphql(target, commits)).isEqualTo(graphql(source, commits));
  }

  @Test
  void givenDeletedDocuments_whenTheTargetHasThem_thenOnlyTheseAreDeletedThere() throws Exception {
    setFilter(NORTH);
    String matching = create(source, "north", 1);
    String former = create(source, "north", 2);
    String withheld = create(source, "south", 3);
    assertReplicated(1, 2);
    update(source, former, "{site: \"south\"}");
    assertReplicated(1, 2);
    for (String docId : List.of(matching, former, withheld)) {
      delete(source, docId);
    }
    assertReplicated();
    assertThat(countAll(target)).isEqualTo(2);
  }

  @Test
  void givenAnotherFilter_whenSet_thenNewlyMatchingDocumentsArriveAndOthersStopChanging()
      throws Exception {
    String north = create(source, "north", 1);
    String south = create(source, "south", 2);
    setFilter(NORTH);
    assertReplicated(1);
    setFilter(site("south"));
    assertReplicated(1, 2);
    update(source, north, "{value: 10}");
    update(source, south, "{value: 20}");
    assertReplicated(1, 20);
    setFilter("{\"Reading\":{}}");
    assertReplicated(10, 20);
    assertThat(sendRequest(source, "GET", "/api/v0/p2p/replicators", "").body())
        .doesNotContain("Filter");
    setFilter(NORTH);
    awaitIdle();
    update(source, south, "{value: 30}");
    assertReplicated(10, 20);
    delete(source, south);
    assertReplicated(10);
  }

  /** More documents than are pushed together. */
  @Test
  void givenManyDocuments_whenTheSourceStartsAgain_thenExactlyTheMatchingOnesArrive()
      throws Exception {
    String inputs =
        IntStream.range(100, 1100)
            .mapToObj(
                i -> "{site: \\\"" + (i % 4 == 0 ? "north" : "south") + "\\\", value: " + i + "}")
            .collect(Collectors.joining(", "));
    graphql(source, "mutation { create_Reading(input: [" + inputs + "]) { _docID } }");
    String moved = create(source, "north", 1);
    setFilter(NORTH);
    await().atMost(PATIENCE).until(() -> countAll(target) > 0);
    source.close();
    source = start("source");
    awaitIdle();
    assertThat(countAll(target)).isEqualTo(251);
    source.close();
    source = start("source");
    update(source, moved, "{site: \"south\", value: 2}");
    awaitIdle();
    assertThat(values(target)).contains(2);
  }

  @Test
  void givenATargetThatIsAway_whenADocumentMatchesOnlyMeanwhile_thenItNeverArrives()
      throws Exception {
    setFilter(NORTH);
    String known = create(source, "north", 1);
    assertReplicated(1);
    target.close();
    String meanwhile = create(source, "north", 2);
    await()
        .atMost(PATIENCE)
        .until(
            () -> sendRequest(source, "GET", "/api/v0/p2p/replicators", "").body(),
            body -> body.contains("\"Status\":1"));
    update(source, meanwhile, "{site: \"south\"}");
    update(source, known, "{site: \"south\", value: 3}");
    create(source, "north", 4);
    target = start("target");
    assertThat(set(target, "[]", "").statusCode()).isEqualTo(200); // it has another port now
    assertReplicated(3, 4);
  }

  @Test
  void givenATargetWithAllDocuments_whenOneIsDeletedBeforeTheFirstFilter_thenItIsDeletedThere()
      throws Exception {
    setFilter("");
    String deleted = create(source, "south", 1);
    create(source, "north", 2);
    assertReplicated(1, 2);
    String info = sendRequest(target, "GET", "/api/v0/p2p/info", "").body();
    target.close();
    delete(source, deleted);
    assertThat(set(info, "[\"Reading\"]", NORTH).statusCode()).isEqualTo(200);
    target = start("target");
    assertThat(set(target, "[]", "").statusCode()).isEqualTo(200); // it has another port now
    assertReplicated(2);
  }

  @Test
  void givenATargetThatIsAway_whenTheFilterIsRemovedAndAnotherSet_thenItStillLearnsWhatConcernsIt()
      throws Exception {
    setFilter(NORTH);
    String deleted = create(source, "north", 1);
    String former = create(source, "north", 2);
    String withheld = create(source, "east", 3);
    assertReplicated(1, 2);
    String info = sendRequest(target, "GET", "/api/v0/p2p/info", "").body();
    target.close();
    assertThat(set(info, "[\"Reading\"]", "{\"Reading\":{}}").statusCode()).isEqualTo(200);
    assertThat(set(info, "[\"Reading\"]", site("south")).statusCode()).isEqualTo(200);
    delete(source, deleted);
    delete(source, withheld);
    update(source, former, "{value: 4}");
    create(source, "south", 5);
    target = start("target");
    assertThat(set(target, "[]", "").statusCode()).isEqualTo(200); // it has another port now
    assertReplicated(4, 5);
    assertThat(countAll(target)).isEqualTo(3);
  }

  @Test
  void givenAVersionWithoutAFilteredField_whenActivated_thenOnlyItsCollectionWaits()
      throws Exception {
    String first = activeVersion();
    addZone(source);
    addZone(target);
    String second = activeVersion();
    setFilter("{\"Reading\":{\"zone\":{\"_eq\":\"a\"}}}");
    assertThat(set(target, "[\"Note\"]", "").statusCode()).isEqualTo(200);
    String docId = create(source, "north", 1);
    update(source, docId, "{zone: \"a\"}");
    assertReplicated(1);
    activate(first);
    update(source, docId, "{value: 2}");
    create(source, "south", 3);
    graphql(source, "mutation { create_Note(input: {text: \\\"other\\\"}) { _docID } }");
    await()
        .atMost(PATIENCE)
        .until(() -> graphql(target, "query { Note { text } }").contains("other"));
    assertThat(values(target)).containsExactly(1);
    assertThat(sendRequest(source, "GET", "/api/v0/p2p/status", "").body())
        .contains("Reading is not pushed", "zone");
    assertThat(sendRequest(source, "GET", "/api/v0/p2p/replicators", "").body())
        .contains("\"Status\":0"); // pushing to the peer has not stopped
    activate(second);
    assertReplicated(2);
    assertThat(sendRequest(source, "GET", "/api/v0/p2p/status", "").body())
        .contains("\"LastFailure\":null");
  }

  private String activeVersion() throws Exception {
    return JSON.readTree(sendRequest(source, "GET", "/api/v0/collections?name=Reading", "").body())
        .findValue("VersionID")
        .asText();
  }

  private void activate(String version) throws Exception {
    assertThat(sendRequest(source, "POST", "/api/v0/schema/default", version).statusCode())
        .isEqualTo(200);
  }

  private static void addZone(DefraNode node) throws Exception {
    String patch =
        "[{'op':'add','path':'/Reading/Fields/-','value':{'Name':'zone','Kind':'String'}}]"
            .replace("'", "\\\"");
    String body = "{\"Patch\":\"" + patch + "\",\"SetAsDefaultVersion\":true}";
    assertThat(sendRequest(node, "PATCH", "/api/v0/schema", body).statusCode()).isEqualTo(200);
  }

  /** The target's own documents are known to it, so it learns that they cease to match. */
  @Test
  void givenADocumentOfTheTarget_whenItCeasesToMatchHere_thenTheTargetLearnsIt() throws Exception {
    setFilter(NORTH);
    create(source, "north", 1);
    assertReplicated(1);
    String info = sendRequest(source, "GET", "/api/v0/p2p/info", "").body();
    sendRequest(
        target,
        "POST",
        "/api/v0/p2p/replicators",
        "{\"Info\":" + info + ",\"Collections\":[\"Reading\"]}");
    String docId = create(target, "north", 2);
    await().atMost(PATIENCE).until(() -> values(source).equals(List.of(1, 2)));
    awaitIdle();
    update(source, docId, "{site: \"south\", value: 3}");
    assertReplicated(1, 3);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "[] | {\"Reading\":{\"sight\":{\"_eq\":\"north\"}}} | sight",
        "[] | {\"Reading\":{\"value\":{\"_eq\":\"north\"}}} | value",
        "[] | {\"Reading\":{\"site\":{\"_is\":\"north\"}}} | _is",
        "[] | {\"Reading\":{\"sensor\":{\"name\":{\"_eq\":\"s1\"}}}} | sensor",
        "[] | {\"Reading\":\"north\"} | Filter",
        "[] | \"north\" | Filter",
        "[] | {\"Writing\":{}} | Writing",
        "[\"Note\"] | {\"Reading\":{\"site\":{\"_eq\":\"north\"}}} | Reading",
      })
  void givenAFilterThatCannotBeUsed_whenSet_thenTheCauseIsNamedAndNothingIsPushed(
      String collections, String filter, String cause) throws Exception {
    HttpResponse<String> response = set(target, collections, filter);
    assertThat(response.statusCode()).as(response.body()).isBetween(400, 404);
    assertThat(response.body()).contains(cause);
    assertThat(sendRequest(source, "GET", "/api/v0/p2p/replicators", "").body().strip())
        .isEqualTo("[]");
  }
}
