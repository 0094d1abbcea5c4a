package io.defradb.node.changes;

import static io.defradb.node.testing.StaffNode.COLLEAGUE;
import static io.defradb.node.testing.StaffNode.OWNER;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.http.SocketClient;
import io.defradb.identity.BearerTokens;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.StaffNode;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Subscriptions report deletions on request, within the caller's rights, and notice lost ones. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SubscribedDeletionsTest {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static final String EVENTS = "text/event-stream";
  private static final String UTF8_JSON = "application/json; charset=utf-8";

  private StaffNode staff;
  private String host;

  @BeforeAll
  void start(@TempDir Path root) throws Exception {
    staff = StaffNode.withTypes(root, "");
    host = "127.0.0.1:" + staff.node.httpAddress().getPort();
  }

  @AfterAll
  void stop() {
    staff.close();
  }

  private SocketClient connect(Person person) throws Exception {
    String token =
        BearerTokens.mint(
            Objects.requireNonNull(person.identity()), host, Instant.now(), Duration.ofHours(1));
    return new SocketClient(HTTP, "http://" + host)
        .init("{'authorization':'Bearer " + token + "'}");
  }

  private void delete(String type, String docId) throws Exception {
    staff.ok("DELETE", "/collections/" + type + "/" + docId, "");
  }

  private void erase(String type, String docId) throws Exception {
    staff.ok("POST", "/erasure/orders", "{'collection':'" + type + "','docIDs':['" + docId + "']}");
  }

  @Test
  void givenPolicies_thenEventsHideDocumentsAndFieldsAlsoWhenResumed() throws Exception {
    String query = "subscription {Employee {name salary _deleted}}";
    try (SocketClient live = connect(COLLEAGUE);
        SocketClient late = connect(COLLEAGUE)) {
      String cursor = live.follow("1", query);
      String hidden = staff.create("Employee", "name:'Hidden',salary:1");
      delete("Employee", hidden);
      erase("Employee", hidden);
      String shared = staff.create("Employee", "name:'Ann',salary:7000");
      staff.relate("POST", shared, "colleague", COLLEAGUE.did());
      delete("Employee", shared);

      String created = "[{_deleted:false,name:Ann,salary:null}]";
      String first = live.event(); // the creation is visible if it is read after the sharing
      assertThat(first.equals(created) ? live.event() : first)
          .isEqualTo("[{_deleted:true,name:Ann,salary:null}]");
      assertThat(late.resume("1", query, cursor).event()).isEqualTo(created);
      assertThat(late.event()).isEqualTo("[{_deleted:true,name:Ann,salary:null}]");
    }
  }

  @Test
  void givenAnErasure_whenResumedBeforeIt_thenOnlyTheDocIdIsReported() throws Exception {
    staff.addSchema("type Lead {name: String}");
    String query =
        "subscription {Lead(filter: {name: {_ne: 'x'}}) {name id: _docID _deleted __typename}}";
    try (SocketClient client = connect(OWNER)) {
      String cursor = client.follow("1", "subscription {Team {title}}");
      String docId = staff.create("Lead", "name:'Ann'");
      erase("Lead", docId);

      assertThat(client.resume("2", query, cursor).event())
          .isEqualTo("[{__typename:Lead,_deleted:true,id:" + docId + ",name:null}]");
    }
  }

  @Test
  void givenChangesThatAreGone_whenResumedBeforeThem_thenTheErrorSaysSo() throws Exception {
    staff.addSchema("type Cut {n: Int} type Dropped {n: Int}");
    try (SocketClient client = connect(OWNER)) {
      String cursor = client.follow("1", "subscription {Dropped {n}}");
      staff.create("Cut", "n:1");
      staff.ok("POST", "/collections/Cut/truncate?force=true", "");
      assertThat(client.resume("2", "subscription {Cut {n}}", cursor).next())
          .contains("'type':'error'", "FEED_GONE");

      staff.create("Dropped", "n:1");
      assertThat(client.event()).isEqualTo("[{n:1}]");
      staff.ok("DELETE", "/collections?force=true&name=Dropped", "");
      assertThat(client.next()).contains("'id':'1','type':'error'", "COLLECTION_NOT_FOUND");
      staff.addSchema("type Dropped {n: Int}");
      assertThat(client.resume("3", "subscription {Dropped {n}}", cursor).next())
          .contains("'type':'error'", "FEED_GONE");
    }
  }

  private Stream<String> eventSource(String query, String parameters, String lastEventId)
      throws Exception {
    URI address =
        URI.create(
            "http://"
                + host
                + "/api/v0/graphql?query="
                + URLEncoder.encode(query, StandardCharsets.UTF_8)
                + parameters);
    HttpRequest request =
        HttpRequest.newBuilder(address)
            .headers("Accept", "text/event-stream", "Last-Event-ID", lastEventId)
            .build();
    return HTTP.send(request, HttpResponse.BodyHandlers.ofLines())
        .body()
        .filter(line -> !line.isEmpty() && !line.startsWith(":"))
        .map(line -> line.replace("\"", ""));
  }

  private HttpRequest post(String body, String... headers) {
    return HttpRequest.newBuilder(URI.create("http://" + host + "/api/v0/graphql"))
        .headers(headers)
        .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
        .build();
  }

  private String response(String body, String... headers) throws Exception {
    var response = HTTP.send(post(body, headers), HttpResponse.BodyHandlers.ofString());
    return response.statusCode()
        + " "
        + response.headers().firstValue("Content-Type").orElseThrow()
        + " "
        + response.body().replace("\"", "");
  }

  @Test
  void givenAPostThatAcceptsEvents_thenOnlyTheSseClientAndResumingGetNamedEvents()
      throws Exception {
    String query = "{'query':'{__typename}','extensions':{}}";
    String plain = "200 application/json {data:{__typename:Query}}\n";
    String named =
        "200 text/event-stream event: next\ndata: {data:{__typename:Query}}\n\n"
            + "event: complete\ndata:\n\n";

    assertThat(response(query, "Accept", EVENTS, "Content-Type", UTF8_JSON)).isEqualTo(plain);
    assertThat(response(query.replace("{}", "{'after':'now'}"), "Accept", EVENTS)).isEqualTo(named);
    Map<String, String> ofFetch =
        Map.of("Origin", "http://" + host, "Sec-Fetch-Mode", "cors", "User-Agent", "Deno/2.1.0");
    for (Map.Entry<String, String> header : ofFetch.entrySet()) {
      String[] headers = {
        header.getKey(), header.getValue(), "Accept", EVENTS, "Content-Type", UTF8_JSON
      };
      assertThat(response(query, headers)).as(header.getKey()).isEqualTo(named);
      headers[5] = "application/json";
      assertThat(response(query, headers)).as(header.getKey()).isEqualTo(plain);
    }
  }

  @Test
  void givenTheHeadersOfOkHttp_thenTheStreamHasTheBytesOfTheGoNode() throws Exception {
    staff.addSchema("type Task {n: Int}");
    HttpRequest request =
        post(
            "{'query':'subscription {Task(filter: {n: {_ne: 2}}) {n _deleted}}'}",
            "Accept",
            EVENTS,
            "Content-Type",
            UTF8_JSON,
            "User-Agent",
            "okhttp/4.12.0");
    try (Stream<String> lines = HTTP.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
      delete("Task", staff.create("Task", "n:1"));
      staff.create("Task", "n:2");

      assertThat(lines.filter(line -> !line.isEmpty() && !line.startsWith(":")).limit(2))
          .containsExactly(
              "data: {\"data\":{\"Task\":[{\"_deleted\":false,\"n\":1}]}}",
              "data: {\"data\":{\"Task\":[]}}");
    }
  }

  @Test
  void givenAClientThatAlsoAcceptsJson_thenItsErrorsKeepTheirFormat() throws Exception {
    String invalid = "{'query':'{Nope}'}";
    String type = "application/graphql-response+json";
    String plain = response(invalid, "Accept", "application/json");

    assertThat(plain).startsWith("200 application/json {errors:").endsWith("data:null}\n");
    assertThat(response(invalid, "Accept", type + ",application/json;q=0.9")).isEqualTo(plain);
    assertThat(response(invalid, "Accept", type + ", */*")).isEqualTo(plain);
    assertThat(response(invalid, "Accept", type + ",application/json;q=0"))
        .startsWith("400 " + type)
        .contains("code:INVALID_REQUEST");
  }

  @Test
  void givenAnEventSource_thenItsEventsChangeOnlyOnRequest() throws Exception {
    staff.addSchema("type Chore {n: Int}");
    String query = "subscription {Chore {n _deleted}}";
    String shown = "subscription {Chore(showDeleted: true) {n}}";
    String resumable = "&extensions=%7B%22after%22:%22now%22%7D";
    try (Stream<String> plain = eventSource(query, "", "");
        Stream<String> showing = eventSource(shown, "", "");
        Stream<String> named = eventSource(query, resumable, "")) {
      String id = named.findFirst().orElseThrow().replace("id: ", "");
      delete("Chore", staff.create("Chore", "n:1"));
      staff.create("Chore", "n:2");

      assertThat(plain.limit(2))
          .containsExactly(
              "data: {data:{Chore:[{_deleted:false,n:1}]}}",
              "data: {data:{Chore:[{_deleted:false,n:2}]}}");
      assertThat(showing.limit(2)).last().isEqualTo("data: {data:{Chore:[{n:2}]}}");
      try (Stream<String> resumed = eventSource(shown, resumable, id)) {
        assertThat(resumed.limit(9).toList().get(8)).startsWith("data: {data:{Chore:[{n:1}]}");
      }
      try (Stream<String> resumed = eventSource(query, resumable, id)) {
        List<String> lines = resumed.limit(9).toList();
        assertThat(lines.get(7)).isEqualTo("event: next");
        assertThat(lines.get(8))
            .startsWith("data: {data:{Chore:[{_deleted:true,n:1}]},extensions:{cursor:");
      }
    }
  }
}
