package io.defradb.node.query;

import static io.defradb.node.testing.TestNodes.graphql;
import static io.defradb.node.testing.TestNodes.graphqlIn;
import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.http.login.LoginSettings;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.TestNodes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Joins over a few documents that would take years. */
@Tag("slow")
class LongQueriesTest {
  private static final int DOCUMENTS = 300;
  private static final String ENDLESS =
      "{subs{boss{subs{boss{subs{boss{subs{boss{subs{boss{_count(subs:{})}}}}}}}}}}}";

  private static final String ENDLESS_MUTATION =
      "mutation{update_P(filter:{n:{_eq:0}},input:{n:-1})" + ENDLESS + "}";
  private static final String CHANGED = "{P(filter:{n:{_eq:-1}}){n}}";

  @TempDir Path root;
  private DefraNode node;

  private void start(Duration queryTimeout) throws Exception {
    NodeConfig usual = TestNodes.inMemory(root);
    node =
        DefraNode.start(
            new NodeConfig(
                root,
                new NodeConfig.Api(
                    "127.0.0.1",
                    0,
                    List.of(),
                    null,
                    false,
                    List.of(),
                    queryTimeout,
                    null,
                    List.of(),
                    LoginSettings.OPTIONAL,
                    null,
                    NodeConfig.Api.SLOW_QUERY),
                usual.store(),
                usual.keys(),
                usual.net(),
                usual.acp(),
                0,
                true,
                null));
    String sdl =
        "type P { n: Int boss: P @relation(name: \"b\") @primary subs: [P] @relation(name: \"b\")"
            + " }";
    sendRequest(node, "POST", "/api/v0/schema", sdl);
    String path = "/api/v0/collections/P"; // this route has no time limit
    sendRequest(node, "POST", path, "{\"n\":0}");
    String first = sendRequest(node, "GET", path, "").body();
    String boss = first.substring(first.indexOf("bae-"), first.indexOf("bae-") + 40);
    String subs =
        IntStream.rangeClosed(1, DOCUMENTS)
            .mapToObj(n -> "{\"n\":" + n + ",\"boss_id\":\"" + boss + "\"}")
            .collect(Collectors.joining(",", "[", "]"));
    assertThat(sendRequest(node, "POST", path, subs).statusCode()).isEqualTo(200);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private long metric(String name) throws Exception {
    String page = sendRequest(node, "GET", "/metrics", "").body();
    return page.lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length())))
        .findFirst()
        .orElseThrow();
  }

  /** Sends a request without waiting for the response. */
  private Socket send(String request) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), node.httpAddress().getPort());
    String body = "{\"query\":\"" + request + "\"}";
    String head =
        "POST /api/v0/graphql HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
            + body.length()
            + "\r\n\r\n";
    socket.getOutputStream().write((head + body).getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  @Test
  void givenMoreQueriesThanWorkers_whenTheyAreLeft_thenOthersAreAnsweredAndTheyEnd()
      throws Exception {
    start(Duration.ZERO);
    int queries = 8 * Runtime.getRuntime().availableProcessors() + 8;
    List<Socket> clients = new ArrayList<>();
    for (int i = 0; i < queries; i++) {
      clients.add(send("{P(filter:{n:{_eq:0}})" + ENDLESS + "}"));
    }
    await().until(() -> metric("defradb_queries_long") == queries);
    assertThat(sendRequest(node, "GET", "/health-check", "").body().strip())
        .isEqualTo("\"Healthy\"");
    assertThat(graphql(node, "{P(filter:{n:{_eq:7}}){n}}"))
        .isEqualTo("{\"data\":{\"P\":[{\"n\":7}]}}");
    for (Socket client : clients) {
      client.close();
    }
    await().until(() -> metric("defradb_queries_long") == 0);
    assertThat(metric("defradb_queries_abandoned_total")).isEqualTo(queries);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{P(filter:{n:{_eq:0}})" + ENDLESS + "}",
        "query @explain(type:execute) {P(filter:{n:{_eq:0}})" + ENDLESS + "}",
        "{P(groupBy:[n]){_group" + ENDLESS + "}}",
        "{V{n}}",
      })
  void givenAQueryThatTakesTooLong_thenItEndsWithASentenceAndItsTransactionStays(String query)
      throws Exception {
    start(Duration.ofMillis(500));
    String view =
        "{\"Query\":\"P(filter:{n:{_eq:0}}){n "
            + ENDLESS.substring(1)
            + "\",\"SDL\":\"type V @materialized(if:false) {n: Int}\"}";
    assertThat(sendRequest(node, "POST", "/api/v0/view", view).body()).startsWith("[{");
    String opened = sendRequest(node, "POST", "/api/v0/tx", "").body();
    String transaction = opened.replaceAll("\\D", "");
    assertThat(graphqlIn(node, transaction, query))
        .startsWith("{\"errors\":[{\"message\":\"the query took too long")
        .contains("--query-timeout")
        .endsWith("\"data\":null}");
    assertThat(graphqlIn(node, transaction, "{P(filter:{n:{_eq:7}}){n}}"))
        .isEqualTo("{\"data\":{\"P\":[{\"n\":7}]}}");
    assertThat(metric("defradb_queries_overdue_total")).isEqualTo(1);
  }

  @Test
  void givenALongMutation_whenItsClientLeaves_thenItEndsAndChangesNothing() throws Exception {
    start(Duration.ZERO);
    Socket client = send(ENDLESS_MUTATION);
    await().until(() -> metric("defradb_queries_long") == 1);
    client.close();
    await().until(() -> metric("defradb_queries_long") == 0);
    assertThat(metric("defradb_queries_abandoned_total")).isEqualTo(1);
    assertThat(graphql(node, CHANGED)).isEqualTo("{\"data\":{\"P\":[]}}");
  }

  @Test
  void givenAMutationThatTakesTooLong_thenItChangesNothingAndItsTransactionCannotBeCommitted()
      throws Exception {
    start(Duration.ofMillis(500));
    assertThat(graphql(node, ENDLESS_MUTATION)).contains("the mutation took too long");
    String transaction = sendRequest(node, "POST", "/api/v0/tx", "").body().replaceAll("\\D", "");
    assertThat(graphqlIn(node, transaction, ENDLESS_MUTATION)).contains("--query-timeout");
    assertThat(sendRequest(node, "POST", "/api/v0/tx/" + transaction, "").body())
        .contains("discarded");
    assertThat(graphql(node, CHANGED)).isEqualTo("{\"data\":{\"P\":[]}}");
  }

  @Test
  void givenNoTime_whenDocumentsAreWrittenByRest_thenImportsSucceedAndChangesByFilterEnd()
      throws Exception {
    start(Duration.ofNanos(1));
    String path = "/api/v0/collections/P";
    assertThat(
            sendRequest(
                    node,
                    "PATCH",
                    path,
                    "{\"filter\":{\"_docID\":{\"_ne\":null}},\"updater\":\"{\\\"n\\\":-1}\"}")
                .body())
        .contains("the mutation took too long");
    assertThat(sendRequest(node, "DELETE", path, "{\"filter\":{\"_docID\":{\"_ne\":null}}}").body())
        .contains("the mutation took too long");
    assertThat(sendRequest(node, "GET", path, "").body().split("docID")).hasSize(DOCUMENTS + 2);
  }

  @Test
  void givenASubscription_whenItsClientLeavesDuringAnEvent_thenThatEnds() throws Exception {
    start(Duration.ZERO);
    Socket client = send("subscription{P(filter:{n:{_eq:0}})" + ENDLESS + "}");
    await().until(() -> metric("defradb_http_streams") == 1);
    graphql(node, "mutation{update_P(filter:{n:{_eq:0}},input:{n:0}){n}}");
    await().until(() -> metric("defradb_queries_long") == 1);
    client.close();
    await().until(() -> metric("defradb_queries_long") == 0 && metric("defradb_http_streams") == 0);
  }
}
