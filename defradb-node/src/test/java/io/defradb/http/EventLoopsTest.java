package io.defradb.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.util.internal.ThreadExecutorMap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EventLoopsTest {
  private static final int LOOPS = Runtime.getRuntime().availableProcessors();
  private static final String LOOP = "loop";
  private static final String WORKER = "worker";

  /** The kinds of threads on which requests began, in their order. */
  private final List<String> begun = new CopyOnWriteArrayList<>();

  private final Semaphore blocked = new Semaphore(0);
  private final List<RawClient> clients = new ArrayList<>();
  private final TestServer server =
      new TestServer(
          TestServer.settings(),
          new FakeDatabase().database(),
          restartable("/read", this::read),
          restartable("/block", this::block),
          TestServer.endpoint(TestServer.get("/plain"), call -> Response.text(200, thread())));

  private Endpoint restartable(String path, Function<HttpCall, Response> answer) {
    return new Endpoint() {
      @Override
      public Operation operation() {
        return TestServer.get(path).query("reads", "", "{}");
      }

      @Override
      public boolean isRestartable() {
        return true;
      }

      @Override
      public Response handle(HttpCall call) {
        begun.add(thread());
        return answer.apply(call);
      }
    };
  }

  private static String thread() {
    return ThreadExecutorMap.currentExecutor() == null ? WORKER : LOOP;
  }

  private Response read(HttpCall call) {
    var reads = new AtomicLong(Long.parseLong(String.valueOf(call.query("reads"))));
    TestServer.readWhile(call, () -> reads.getAndDecrement() > 0);
    return Response.text(200, thread());
  }

  private Response block(HttpCall call) {
    blocked.acquireUninterruptibly();
    return Response.text(200, thread());
  }

  private RawClient connect() throws IOException {
    RawClient client = server.connect();
    clients.add(client);
    await().until(() -> server.stats.connections() == clients.size());
    return client;
  }

  private static String get(RawClient client, String path) throws IOException {
    return client.exchange("GET", "/api/v0" + path).body();
  }

  @AfterEach
  void stop() throws IOException {
    blocked.release(LOOPS);
    for (RawClient client : clients) {
      client.close();
    }
    server.close();
  }

  @Test
  void givenALoneClient_thenOnlyItsRestartableRequestsRunOnItsLoop() throws IOException {
    RawClient client = connect();
    assertThat(get(client, "/read?reads=0")).isEqualTo(LOOP);
    assertThat(get(client, "/plain")).isEqualTo(WORKER);
  }

  @Test
  void givenClientsThatShareALoop_thenWorkersRunTheirRequests() throws IOException {
    for (int i = 0; i < 2 * LOOPS; i++) {
      connect();
    }
    for (RawClient client : clients) {
      assertThat(get(client, "/read?reads=0")).isEqualTo(WORKER);
    }
  }

  @Test
  void givenAllLoopsBlockedByRequests_thenNewClientsAreServed() throws IOException {
    for (int i = 0; i < LOOPS; i++) {
      connect().request("GET", "/api/v0/block", "", "");
      await().until(() -> begun.size() == clients.size());
    }
    assertThat(begun).containsOnly(LOOP);
    for (int i = 0; i <= LOOPS; i++) {
      assertThat(get(connect(), "/read?reads=0")).isEqualTo(WORKER);
    }
    blocked.release(LOOPS);
    for (RawClient client : clients.subList(0, LOOPS)) {
      assertThat(client.read().body()).isEqualTo(LOOP);
    }
  }

  @Test
  void givenAQueryWithManyReads_thenItMovesToAWorkerUntilOneIsBriefAgain() throws IOException {
    RawClient client = connect();
    assertThat(get(client, "/read?reads=100")).isEqualTo(WORKER);
    assertThat(begun).containsExactly(LOOP, WORKER);
    assertThat(server.stats.requests()).isEqualTo(1);
    assertThat(server.stats.failures()).isZero();
    get(client, "/read?reads=100");
    get(client, "/read?reads=0");
    get(client, "/read?reads=0");
    assertThat(begun).containsExactly(LOOP, WORKER, WORKER, WORKER, LOOP);
  }

  @Test
  void givenAnEndlessQueryOfALoneClient_whenItLeaves_thenTheQueryEnds() throws IOException {
    RawClient client = connect().request("GET", "/api/v0/read?reads=" + Long.MAX_VALUE, "", "");
    await().until(() -> server.stats.longQueries() == 1);
    client.close();
    await().until(() -> server.stats.abandoned() == 1);
  }

  @Test
  void givenARequestOnALoop_whenTheServerStops_thenItIsStillAnswered() throws Exception {
    RawClient client = connect().request("GET", "/api/v0/block", "", "");
    await().until(() -> begun.size() == 1);
    var stopping = new Thread(server::close);
    stopping.start();
    await().until(() -> stopping.getState() == Thread.State.TIMED_WAITING);
    blocked.release();
    assertThat(client.read().body()).isEqualTo(LOOP);
    stopping.join();
  }
}
