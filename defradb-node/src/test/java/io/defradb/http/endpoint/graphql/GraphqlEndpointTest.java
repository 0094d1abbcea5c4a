package io.defradb.http.endpoint.graphql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.db.StoreFixture;
import io.defradb.db.feed.Feed;
import io.defradb.document.Value;
import io.defradb.graphql.GraphqlParser;
import io.defradb.graphql.execution.GraphqlExecutor;
import io.defradb.heap.HeapBudget;
import io.defradb.heap.HeapLimits;
import io.defradb.http.StoreServer;
import io.defradb.query.operator.QueryLimits;
import io.defradb.query.plan.ViewQueries;
import io.defradb.v019.Dialect;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests in a client's transaction while other requests use the node's memory. */
class GraphqlEndpointTest {
  private static final String INCREMENT =
      "{\"query\":\"mutation { update_User(input: {visits: 1}) { name visits } }\"}";
  private static final String READ = "{\"query\":\"{ User { name visits } }\"}";

  private final HeapBudget memory = new HeapBudget(HeapLimits.ofProcess().requestBytes());
  private StoreFixture node;
  private StoreServer server;
  private String transaction;

  @BeforeEach
  void start() {
    node = StoreFixture.inMemory();
    node.addSchema("type User { name: String  visits: Int @crdt(type: pcounter) }");
    node.create("User", Map.of("name", new Value.Text("x".repeat(100_000))));
    var runner =
        Dialect.newRequestRunner(QueryLimits.of(HeapLimits.ofProcess(), memory), ViewQueries.NONE);
    var service =
        new GraphqlService(
            new GraphqlExecutor(new GraphqlParser(), runner),
            node.database(),
            new Feed(node.database(), node.feedState(), node.events(), InstantSource.system()));
    server = new StoreServer(node.database(), memory, GraphqlEndpoints.all(service));
    transaction = server.openTransaction();
  }

  @AfterEach
  void stop() {
    server.close();
    node.close();
  }

  private HttpResponse<String> sendRequest(String request)
      throws IOException, InterruptedException {
    return server.post("/graphql", request, "x-defradb-tx", transaction);
  }

  private HttpResponse<String> askWhileOthersHoldAll(String request)
      throws IOException, InterruptedException {
    await().until(() -> memory.tryTake(memory.bytesMax()));
    try {
      return sendRequest(request);
    } finally {
      memory.release(memory.bytesMax());
    }
  }

  /** A client that repeated the request would change the document twice. */
  @Test
  void givenAMutation_whenTheNodeIsTooBusyToCompleteIt_thenNothingMoreRunsInTheTransaction()
      throws Exception {
    HttpResponse<String> halfDone = askWhileOthersHoldAll(INCREMENT);
    assertThat(halfDone.statusCode()).isEqualTo(200);
    assertThat(halfDone.headers().firstValue("Retry-After")).isEmpty();
    assertThat(halfDone.body()).contains("transaction discarded: the node was too busy");
    assertThat(sendRequest(INCREMENT).body()).contains("transaction discarded");
  }

  @Test
  void givenAQuery_whenTheNodeIsTooBusyToCompleteIt_thenItMayBeSentAgain() throws Exception {
    sendRequest(INCREMENT);
    HttpResponse<String> busy = askWhileOthersHoldAll(READ);
    assertThat(busy.statusCode()).isEqualTo(503);
    assertThat(busy.headers().firstValue("Retry-After")).contains("1");
    assertThat(sendRequest(READ).body()).contains("\"visits\":1");
  }
}
