package io.defradb.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.client.DefraClient;
import io.defradb.node.testing.TestNodes;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A mistake in a request is an error, and changes nothing. The tests of all operations take them
 * from the OpenAPI document, so they include every new route.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StrictRequestsTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient CLIENT = HttpClient.newHttpClient();
  private static final String PEER = "12D3KooWDpJ7As7BWAwRMfu1VU2WCqNjvq387JEYKDBj4kx6nXTN";

  private record Route(String method, String path, JsonNode description) {
    JsonNode body() {
      return description.at("/requestBody/content/application~1json/schema");
    }

    List<JsonNode> parameters() {
      List<JsonNode> all = new ArrayList<>();
      description.path("parameters").forEach(all::add);
      return all.stream().filter(it -> it.path("in").asText().equals("query")).toList();
    }

    @Override
    public String toString() {
      return method + " " + path;
    }
  }

  private final List<Route> routes = new ArrayList<>();
  private DefraNode node;
  private String url;

  @BeforeAll
  void start(@TempDir Path root) throws Exception {
    node = DefraNode.start(TestNodes.networked(root, List.of()));
    url = "http://127.0.0.1:" + node.httpAddress().getPort();
    ok("POST", "/schema", "type Note { text: String } type Letter { text: String }");
    ok("POST", "/collections/Note", "[{'text':'a'},{'text':'b'}]");
    JsonNode api = JSON.readTree(TestNodes.sendRequest(node, "GET", "/openapi.json", "").body());
    for (Map.Entry<String, JsonNode> path : api.get("paths").properties()) {
      for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
        routes.add(
            new Route(
                method.getKey().toUpperCase(Locale.ROOT),
                path.getKey().replace("{name}", "Note").replaceAll("\\{\\w+}", "1"),
                method.getValue()));
      }
    }
    assertThat(routes).hasSizeGreaterThan(90);
  }

  @AfterEach
  void requireUnchangedNode() throws Exception {
    assertThat(TestNodes.graphql(node, "{Note(order: {text: ASC}) {text}}"))
        .isEqualTo("{\"data\":{\"Note\":[{\"text\":\"a\"},{\"text\":\"b\"}]}}");
    for (String path : List.of("/retention", "/collections/Note/indexes", "/p2p/replicators")) {
      assertThat(ok("GET", path, "")).as(path).isEmpty();
    }
  }

  @AfterAll
  void stop() {
    node.close();
  }

  private HttpResponse<String> send(String method, String path, String body, String... headers)
      throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + "/api/v0" + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
    return CLIENT.send(
        (headers.length == 0 ? request : request.headers(headers)).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private JsonNode ok(String method, String path, String body) throws Exception {
    HttpResponse<String> response = send(method, path, body);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JSON.readTree(response.body());
  }

  private void assertRejected(
      Route route, String query, String body, String reason, String... headers) throws Exception {
    HttpResponse<String> response = send(route.method(), route.path() + query, body, headers);
    assertThat(response.body()).as("%s%s", route, query).contains(reason);
    assertThat(response.statusCode()).as("%s%s", route, query).isEqualTo(400);
  }

  @Test
  void givenAnUnknownParameter_whenSentToAnyOperation_thenItIsRejected() throws Exception {
    for (Route route : routes) {
      assertRejected(route, "?surplus=1", "", "unknown parameter");
    }
  }

  @Test
  void givenARepeatedEmptyOrInvalidValue_whenSentToAnyOperation_thenItIsRejected()
      throws Exception {
    for (Route route : routes) {
      for (JsonNode parameter : route.parameters()) {
        String name = parameter.get("name").asText();
        assertRejected(route, "?%1$s=1&%1$s=1".formatted(name), "", "occurs twice");
        if (!route.path().equals("/graphql") && !List.of("after", "from").contains(name)) {
          assertRejected(route, "?" + name + "=", "", "is empty");
        }
        if (parameter.at("/schema/type").asText().equals("boolean")) {
          assertRejected(route, "?" + name + "=yes", "", "give true or false for " + name);
        }
      }
    }
  }

  @Test
  void givenAnOperationWithoutADryRun_whenOneIsRequested_thenItIsRejected() throws Exception {
    for (Route route : routes) {
      if (route.parameters().stream().noneMatch(it -> it.get("name").asText().startsWith("dry"))) {
        assertRejected(route, "?dryRun=true", "", "has no dry run");
        assertRejected(route, "?dry_run=true", "", "has no dry run");
      }
    }
  }

  @Test
  void givenAnUnknownMember_whenSentToAnyOperation_thenItIsRejected() throws Exception {
    for (Route route : routes) {
      if (route.description().at("/tags/0").asText().equals("login")) {
        continue; // StrictLoginRequestsTest has a node with logins
      }
      if (route.body().has("properties")) {
        assertRejected(route, "", "{'surplus':1}", "surplus");
      } else if (!route.description().has("requestBody") && !route.path().equals("/graphql")) {
        assertRejected(route, "", "{'surplus':1}", "takes no body");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"x-defradb-tx,  '', is empty", "X-DefraDB-Txn, 1,  did you mean x-defradb-tx?"})
  void givenAnEmptyOrMisspelledHeader_whenSentToAnyOperation_thenItIsRejected(
      String name, String value, String reason) throws Exception {
    for (Route route : routes) {
      assertRejected(route, "", "", reason, name, value);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "null", "undefined"})
  void givenNoIdOfATransaction_whenADocumentIsCreated_thenItIsRejected(String id) throws Exception {
    assertThat(send("POST", "/collections/Note", "{}", "x-defradb-tx", id).statusCode())
        .isEqualTo(400);
  }

  @ParameterizedTest
  @CsvSource({"POST, /p2p/collections, ['Note']", "DELETE, /changes/consumers/a, ''"})
  void givenAChangeThatCannotBeDiscarded_whenSentInATransaction_thenItIsRejected(
      String method, String path, String body) throws Exception {
    String id = ok("POST", "/tx", "").get("id").asText();

    assertThat(send(method, path, body, "x-defradb-tx", id).body())
        .contains("cannot be part of a transaction");
    ok("DELETE", "/tx/" + id, "");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          POST | /collections/Note?encript=true | {} | did you mean encrypt?
          POST | /collections/Note?encrypt=true;a=1 | {} | give true or false
          POST | /collections/Note?encryptFields=, | {} | empty item
          POST | /collections/Note?encryptFields=txt | {} | txt
          POST | /collections/Note?encrypt=true&fill=true | {} | fill excludes
          POST | /collections/Note/indexes | {'Fields':[{'Name':'text'}],'isUnique':true} | did you mean Unique?
          POST | /collections/Note/indexes | {'Fields':[{'Name':'text','Desc':true}]} | Fields.Desc
          POST | /collections/Note/indexes | {'Fields':[{'Name':'text'}],'Unique':null} | give true or false
          POST | /collections/Note/indexes | {'Fields':[{'Name':'text'}],'Unique':true,'unique':false} | occurs twice
          DELETE | /collections/Note | {'filter':{},'docID':'bae-1'} | unknown field
          DELETE | /collections/Note | {'filter':null} | invalid filter
          DELETE | /collections/Note | {} | invalid filter
          DELETE | /collections/Note | {'filter':{}} | filter
          DELETE | /collections/Note | {'filter':{'text':{}}} | filter
          DELETE | /collections/Note | {'filter':'{text: {}}'} | filter
          PATCH | /collections/Note | {'filter':{},'updater':'{}'} | filter
          DELETE | /collections?name=,&force=true | `` | empty item
          POST | /collections/Note/truncate?force=true | {'filter':{'text':{'_eq':'c'}}} | takes no body
          POST | /schema/apply?dryRun=true&dry_run=false | type Note { text: String } | occurs twice
          PUT | /retention/Note | {'evictAfter':'1s','filter':null,'dropUnconfirmed':true} | filter is empty
          PUT | /retention/Note | {'evictAfter':'1s','filter':{},'dropUnconfirmed':true} | filter is empty
          PUT | /retention/Note | {'evictAfter':null,'filter':'text: {_ne: null}','dropUnconfirmed':true} | evictAfter is empty
          POST | /erasure/preview | {'collection':'Note','filter':{}} | filter is empty
          POST | /p2p/replicators | {'Info':{'ID':'PEER'},'DocIDs':[]} | DocIDs is empty
          POST | /p2p/replicators | {'Info':{'ID':'PEER'},'Collection':['Note']} | did you mean Collections?
          POST | /p2p/replicators | {'Info':{'ID':'PEER'},'Collections':[null]} | contains null
          POST | /p2p/replicators | {'Info':{'ID':'PEER'},'Filter':{'Note':null}} | contains null
          POST | /p2p/replicators | {'Info':{'ID':'PEER'},'Filter':null} | Filter is empty
          DELETE | /p2p/replicators | {'Info':{'ID':'PEER'},'Filter':{'Note':{}}} | unknown field
          POST | /p2p/documents/sync | {'collectionName':'Note','docIDs':[]} | give DocIDs or a filter
          POST | /schema/pull | {'Definitions':[],'Collections':[]} | Collections is empty
          POST | /fleet/check | {'members':[''],'repair':true} | members is empty
          POST | /fleet/invite | {'name':''} | name is empty
          GET | /changes?collections=Nte | `` | collection not found
          GET | /changes?docIDs=undefined | `` | malformed document ID
          GET | /changes/evicted?collection=Nte | `` | collection not found
          POST | /graphql | {'query':'{Note{text}}','varaibles':{}} | did you mean variables?
          POST | /graphql?query=%7BNote%7Btext%7D%7D | {'variables':{'a':1}} | not in both
          POST | /graphql?variables=%7B%22a%22:1%7D | {'query':'{Note{text}}'} | not in both
          POST | /ingest/client | {'client':'a','batch':1,'operations':[],'operations':[]} | occurs twice
          """)
  void givenAMistake_whenSent_thenTheErrorNamesIt(
      String method, String path, String body, String reason) throws Exception {
    HttpResponse<String> response = send(method, path, body.replace("PEER", PEER));

    assertThat(response.body()).contains(reason);
    assertThat(response.statusCode()).isBetween(400, 404);
  }

  @Test
  void givenAMisspelledMember_whenADescriptionIsPatched_thenItIsRejected() throws Exception {
    String version = ok("GET", "/collections?name=Note", "").at("/0/version/VersionID").asText();
    String patch = "[{\"op\":\"add\",\"path\":\"/" + version + "/IsActiv\",\"value\":false}]";

    assertThat(send("PATCH", "/collections", JSON.writeValueAsString(patch)).body())
        .contains("did you mean IsActive?");
  }

  @ParameterizedTest
  @ValueSource(strings = {"dryRun", "dry_run"})
  void givenEitherSpellingOfADryRun_whenSent_thenNothingChanges(String name) throws Exception {
    String policy = "{'filter':{'text':{'_eq':'a'}},'dropUnconfirmed':true}";

    // Retention selects no document in its first second.
    await()
        .untilAsserted(() ->
            assertThat(
                    ok("PUT", "/retention/Note?" + name + "=True", policy).at("/ready/documents"))
                .hasToString("1"));
    assertThat(ok("POST", "/schema/apply?" + name + "=1", "type Other { a: Int }").get("added"))
        .hasSize(1);
    assertThat(ok("GET", "/collections?name=Other", "")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"True", "1"})
  void givenAnotherSpellingOfTrue_whenEncryptionIsRequested_thenNoCommitHasThePlainText(String word)
      throws Exception {
    ok("POST", "/collections/Letter?encrypt=" + word, "{'text':'private " + word + "'}");

    assertThat(JSON.readTree(TestNodes.graphql(node, "{commits {delta}}")).findValues("delta"))
        .filteredOn(JsonNode::isTextual)
        .map(it -> new String(Base64.getDecoder().decode(it.asText()), StandardCharsets.UTF_8))
        .isNotEmpty()
        .noneMatch(it -> it.contains("private"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          POST | /graphql | {'query':'{Note{text}}','operationName':null,'variables':null,'extensions':{'clientLibrary':{}}}
          POST | /graphql?operationName=A | {'Query':'query A {Note{text}}','OperationName':'A'}
          GET | /graphql?query=%7BNote%7Btext%7D%7D&operationName=&variables=&extensions= | ``
          POST | /view/refresh | {}
          GET | /erasure/orders?after= | ``
          """)
  void givenWhatClientsUsuallyAdd_whenSent_thenItSucceeds(String method, String path, String body)
      throws Exception {
    assertThat(ok(method, path, body).has("errors")).isFalse();
  }

  @Test
  void givenNoCollections_whenTheJavaClientSetsAReplicator_thenItIsRejected() {
    DefraClient client = DefraClient.connect(url);

    assertThatThrownBy(() -> client.setReplicator("/p2p/" + PEER, List.of(), Map.of()))
        .hasMessageContaining("the list of collections is empty");
  }
}
