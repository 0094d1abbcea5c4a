package io.defradb.node;

import static io.defradb.node.StaffNode.COLLEAGUE;
import static io.defradb.node.StaffNode.OWNER;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.http.SocketClient;
import io.defradb.identity.BearerTokens;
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

  private String postAcceptingEvents(String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + host + "/api/v0/graphql"))
            .headers("Accept", "text/event-stream", "Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
            .build();
    return HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body().replace("\"", "");
  }

  @Test
  void givenAPostThatAcceptsEvents_thenItsFormatChangesOnlyWithExtensions() throws Exception {
    assertThat(postAcceptingEvents("{'query':'{__typename}'}"))
        .isEqualTo("{data:{__typename:Query}}\n");
    assertThat(postAcceptingEvents("{'query':'{__typename}','extensions':{}}"))
        .isEqualTo("event: next\ndata: {data:{__typename:Query}}\n\nevent: complete\ndata:\n\n");
  }

  @Test
  void givenAnEventSource_thenItsEventsChangeOnlyOnRequest() throws Exception {
    staff.addSchema("type Chore {n: Int}");
    String query = "subscription {Chore {n _deleted}}";
    String resumable = "&extensions=%7B%22after%22:%22now%22%7D";
    try (Stream<String> plain = eventSource(query, "", "");
        Stream<String> asking =
            eventSource("subscription {Chore(showDeleted: true) {_deleted}}", "", "");
        Stream<String> named = eventSource(query, resumable, "")) {
      String id = named.findFirst().orElseThrow().replace("id: ", "");
      delete("Chore", staff.create("Chore", "n:1"));
      staff.create("Chore", "n:2");

      assertThat(plain.limit(2))
          .containsExactly(
              "data: {data:{Chore:[{_deleted:false,n:1}]}}",
              "data: {data:{Chore:[{_deleted:false,n:2}]}}");
      assertThat(asking.limit(2)).last().isEqualTo("data: {data:{Chore:[{_deleted:true}]}}");
      try (Stream<String> resumed = eventSource(query, resumable, id)) {
        List<String> lines = resumed.limit(9).toList();
        assertThat(lines.get(7)).isEqualTo("event: next");
        assertThat(lines.get(8))
            .startsWith("data: {data:{Chore:[{_deleted:true,n:1}]},extensions:{cursor:");
      }
    }
  }
}
