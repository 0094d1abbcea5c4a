package io.defradb.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.db.StoreFixture;
import io.defradb.db.feed.Feed;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.graphql.GraphqlParser;
import io.defradb.graphql.execution.GraphqlExecutor;
import io.defradb.heap.HeapBudget;
import io.defradb.heap.HeapLimits;
import io.defradb.http.endpoint.graphql.GraphqlEndpoints;
import io.defradb.http.endpoint.graphql.GraphqlService;
import io.defradb.query.operator.QueryLimits;
import io.defradb.query.plan.ViewQueries;
import io.defradb.v019.Dialect;
import java.net.http.HttpClient;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The server follows {@code graphql-transport-ws}, and stays within its limits. */
@Tag("slow")
class GraphqlSocketTest {
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final Duration FAR = Duration.ofMinutes(2);
  private static final String NAMES = "subscription {User {name}}";

  private final HeapBudget memory = new HeapBudget(HeapLimits.ofProcess().requestBytes());
  private final StoreFixture store = StoreFixture.inMemory();
  private TestServer server;

  @BeforeEach
  void start() {
    store.addSchema("type User {name: String n: Int text: String}");
    server = server(FAR, FAR);
  }

  private TestServer server(Duration headMax, Duration stallMax) {
    var runner =
        Dialect.newRequestRunner(QueryLimits.of(HeapLimits.ofProcess(), memory), ViewQueries.NONE);
    var feed =
        new Feed(store.database(), store.feedState(), store.events(), InstantSource.system());
    var service =
        new GraphqlService(
            new GraphqlExecutor(new GraphqlParser(), runner), store.database(), feed);
    HttpSettings settings = TestServer.settings(1 << 20, 3, 1000, 1000, headMax, stallMax, FAR);
    Endpoint[] endpoints = GraphqlEndpoints.all(service).toArray(Endpoint[]::new);
    return new TestServer(settings, TestServer.httpApi(store.database(), endpoints), memory);
  }

  @AfterEach
  void stop() {
    await().atMost(FAR).until(() -> server.stats.streams() == 0 && memory.taken() == 0);
    server.close();
    store.close();
  }

  private SocketClient connect() {
    return connect(server);
  }

  private static SocketClient connect(TestServer to) {
    return new SocketClient(HTTP, "http://127.0.0.1:" + to.address().getPort());
  }

  private DocId create(String name) {
    return store.create("User", Map.of("name", new Value.Text(name)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          not JSON | 4400
          [] | 4400
          {'type':'ping'} {} | 4400
          {'type':'next','id':'1','payload':{}} | 4400
          {'type':'subscribe','payload':{'query':'{User{name}}'}} | 4400
          {'type':'subscribe','id':'1','payload':'{User{name}}'} | 4400
          {'type':'complete','id':1} | 4400
          {'type':'connection_init','payload':{'authorization':5}} | 4400
          {'type':'connection_init','payload':{'authorization':'a\\nb'}} | 4400
          {'type':'connection_init','payload':{'headers':{'Authorization':'Bearer bad'}}} | 4403
          {'type':'subscribe','id':'1','payload':{'query':'{User{name}}'}} | 4401
          """)
  void givenAWrongFirstMessage_thenTheCloseCodeNamesTheRule(String message, int code)
      throws Exception {
    try (SocketClient client = connect()) {
      assertThat(client.send(message).next()).startsWith("closed " + code);
    }
  }

  @Test
  void givenARepeatedInitOrId_thenTheConnectionIsClosed() throws Exception {
    String id = "ü".repeat(200);
    try (SocketClient first = connect().init("null");
        SocketClient second = connect().init("{}")) {
      assertThat(first.send("{'type':'connection_init'}").next()).startsWith("closed 4429");
      assertThat(second.subscribe(id, NAMES).subscribe(id, NAMES).next())
          .startsWith("closed 4409 Subscriber for üü");
    }
  }

  @Test
  void givenAnotherSubprotocol_thenTheHandshakeNamesTheRightOne() throws Exception {
    try (RawClient client = server.connect()) {
      client.send(
          "GET /api/v0/graphql HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade, close\r\n"
              + "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: a2V5\r\n"
              + "Sec-WebSocket-Protocol: graphql-ws\r\n\r\n");
      assertThat(client.readAll()).startsWith("HTTP/1.1 400").contains("graphql-transport-ws");
    }
  }

  @Test
  void givenASilentClient_thenItsConnectionAndStreamsEnd() throws Exception {
    Duration limit = Duration.ofSeconds(2); // also applies to the handshake on a busy machine
    try (TestServer strict = server(limit, FAR);
        SocketClient client = connect(strict)) {
      assertThat(client.next()).startsWith("closed 4408");
    }
    try (TestServer strict = server(FAR, limit);
        SocketClient client = connect(strict)) {
      client.send("{'type':'connection_init'}"); // it reads no ping, and so sends no pong
      await()
          .atMost(FAR.dividedBy(2))
          .until(() -> strict.stats.connections() == 0 && strict.stats.streams() == 0);
    }
  }

  @Test
  void givenQueriesAndMutations_thenEachCompletesAndItsIdIsFreeAgain() throws Exception {
    try (SocketClient client = connect()) {
      assertThat(client.send("{'type':'ping','payload':{'a':[1]}}").next())
          .isEqualTo("{'type':'pong','payload':{'a':[1]}}");
      client.send("{'type':'pong'}").send("{'type':'complete','id':'unknown'}").init("{}");
      client.sendPart(
          "{'payload':{'query':'mutation($n:Int){create_User(input:{n:$n}){n}}',", false);
      client.send("'variables':{'n':9007199254740993}},'type':'subscribe','id':'1'}");
      assertThat(client.next())
          .isEqualTo(
              "{'id':'1','type':'next','payload':{'data':{'create_User':[{'n':9007199254740993}]}}}");
      assertThat(client.next()).isEqualTo("{'id':'1','type':'complete'}");

      assertThat(client.subscribe("1", "{Nope}").next())
          .startsWith("{'id':'1','type':'error','payload':[{'message':'Cannot query field")
          .endsWith("'extensions':{'code':'INVALID_REQUEST'}}]}");
      assertThat(client.send("{'id':'1','type':'subscribe','payload':{'query':5}}").next())
          .startsWith("{'id':'1','type':'error','payload':[{'message':'json: ");
      assertThat(client.resume("1", NAMES, "yesterday").next()).contains("INVALID_ARGUMENT");
      assertThat(client.resume("1", NAMES, "other:1").next()).contains("FEED_GONE");
    }
  }

  @Test
  void givenAMutationRightAfterASubscription_thenTheSubscriptionReceivesIt() throws Exception {
    try (SocketClient client = connect()) {
      client.send("{'type':'connection_init'}").subscribe("s", NAMES);
      client.subscribe("m", "mutation {create_User(input: {name: 'Ann'}) {n}}");

      assertThat(List.of(client.next(), client.next(), client.next(), client.next()))
          .contains("{'id':'s','type':'next','payload':{'data':{'User':[{'name':'Ann'}]}}}");
    }
  }

  @Test
  void givenTheMostOperations_whenOneIsCompleted_thenAnotherCanStart() throws Exception {
    try (SocketClient client = connect().init("{}")) {
      for (int i = 0; i < 100; i++) {
        client.subscribe("" + i, "subscription {User(filter: {n: {_eq: 1}}) {n}}");
      }
      assertThat(client.subscribe("more", NAMES).next())
          .contains("'id':'more'", "too many operations");

      client.send("{'type':'complete','id':'7'}").follow("7", NAMES);
      create("Ann");

      assertThat(client.next())
          .startsWith("{'id':'7','type':'next','payload':{'data':{'User':[{'name':'Ann'}]}");
      await().atMost(FAR).until(() -> server.stats.streams() == 101);
    }
  }

  @Test
  void givenAMessageAboveTheLimit_thenTheConnectionIsClosed() throws Exception {
    try (SocketClient client = connect().init("{}")) {
      assertThat(client.send(" ".repeat((1 << 20) + 1)).next()).startsWith("closed 1009");
    }
  }

  @Test
  void givenAClientThatDoesNotRead_thenItReceivesEveryEventLater() throws Exception {
    String text = "x".repeat(300_000);
    try (SocketClient client = connect().init("{}")) {
      client.follow("1", "subscription {User {name text}}");
      for (int i = 0; i < 100; i++) {
        store.create("User", Map.of("name", new Value.Text("" + i), "text", new Value.Text(text)));
      }

      for (int i = 0; i < 100; i++) {
        assertThat(client.event().equals("[{name:" + i + ",text:" + text + "}]"))
            .as("event %d", i)
            .isTrue();
      }
      assertThat(client.subscribe("2", "{User(limit: 3) {text}}").event())
          .hasSizeGreaterThan(900_000);
    }
  }

  @Test
  void givenACursor_whenResumed_thenExactlyTheLaterEventsArrive() throws Exception {
    String query = "subscription {User(filter: {name: {_ne: 'Hidden'}}) {name _deleted}}";
    String cursor;
    DocId ann;
    try (SocketClient client = connect().init("{}")) {
      client.follow("1", query);
      ann = create("Ann");
      cursor = client.payload().at("/extensions/cursor").asText();
    }
    store.update("User", ann, Map.of("name", new Value.Text("Anna")));
    store.delete("User", create("Hidden"));
    store.delete("User", ann);

    try (SocketClient client = connect().init("{}")) {
      assertThat(client.resume("1", query, cursor).event())
          .isEqualTo("[{_deleted:false,name:Anna}]");
      assertThat(client.event()).isEqualTo("[{_deleted:true,name:Anna}]");
      create("Bob");
      assertThat(client.event()).isEqualTo("[{_deleted:false,name:Bob}]");
      String ofAnOlderCopy = cursor.replaceFirst(":\\d{4}-", ":1999-");
      assertThat(client.resume("2", query, ofAnOlderCopy).next()).contains("FEED_GONE");
    }
  }

  @Test
  void givenOpenSockets_whenTheEndpointsAreReplaced_thenClientsAreToldToReconnect()
      throws Exception {
    try (SocketClient client = connect().init("{}")) {
      client.follow("1", NAMES);

      server.move();

      assertThat(client.next()).startsWith("closed 1001");
    }
  }
}
