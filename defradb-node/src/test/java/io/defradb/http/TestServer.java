package io.defradb.http;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.heap.HeapBudget;
import io.defradb.heap.HeapLimits;
import io.defradb.http.connection.HttpServer;
import io.defradb.http.dispatch.HttpStats;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A server with the endpoints of one test, on a free port. */
final class TestServer implements AutoCloseable {
  private static final Duration FAR = Duration.ofMinutes(1);

  final HttpStats stats = new HttpStats();
  private final HttpServer server;

  TestServer(HttpSettings settings, Endpoint... endpoints) {
    this(settings, noDatabase(), endpoints);
  }

  TestServer(HttpSettings settings, Database database, Endpoint... endpoints) {
    this(settings, httpApi(database, endpoints));
  }

  static HttpApi httpApi(Database database, Endpoint... endpoints) {
    return new HttpApi(
        List.of(endpoints),
        new TransactionSessions(database, Duration.ofMinutes(10), 0, System::nanoTime, 1),
        TestServer::authenticate,
        (principal, permission) -> {});
  }

  boolean move(Endpoint... endpoints) {
    return server.replaceApi(httpApi(noDatabase(), endpoints), 0);
  }

  TestServer(HttpSettings settings, HttpApi httpApi) {
    this(settings, httpApi, new HeapBudget(HeapLimits.ofProcess().requestBytes()));
  }

  TestServer(HeapBudget memory, Endpoint... endpoints) {
    this(settings(), httpApi(noDatabase(), endpoints), memory);
  }

  TestServer(HttpSettings settings, HttpApi httpApi, HeapBudget memory) {
    server =
        new HttpServer(
            settings,
            work -> {
              var thread = new Thread(work, "test-http");
              thread.setDaemon(true);
              return thread;
            },
            stats,
            memory);
    server.bind();
    server.serve(httpApi);
  }

  TestServer(Endpoint... endpoints) {
    this(settings(), endpoints);
  }

  static HttpSettings settings() {
    return HttpSettings.of("127.0.0.1", 0, List.of("https://a.example"), List.of(), null);
  }

  static HttpSettings settings(
      int bodyBytesMax, int workers, int waitingMax, Duration headMax, Duration stallMax) {
    return settings(bodyBytesMax, workers, waitingMax, 100, headMax, stallMax, FAR);
  }

  static HttpSettings settings(
      int bodyBytesMax,
      int workers,
      int waitingMax,
      int connectionsMax,
      Duration headMax,
      Duration stallMax,
      Duration idleMax) {
    return new HttpSettings(
        "127.0.0.1",
        0,
        List.of(),
        List.of(),
        null,
        bodyBytesMax,
        workers,
        waitingMax,
        0,
        FAR,
        FAR,
        connectionsMax,
        headMax,
        stallMax,
        idleMax,
        FAR);
  }

  static Endpoint endpoint(Operation operation, Function<HttpCall, Response> answer) {
    return new Endpoint() {
      @Override
      public Operation operation() {
        return operation;
      }

      @Override
      public Response handle(HttpCall call) {
        return answer.apply(call);
      }
    };
  }

  /** Runs a query that reads for as long as the condition holds. */
  static void readWhile(HttpCall call, BooleanSupplier condition) {
    call.transact(
        true,
        transaction -> {
          call.query(
              transaction,
              () -> {
                while (condition.getAsBoolean()) {
                  transaction.check();
                }
              });
          return true;
        });
  }

  static Operation get(String path) {
    return Operation.open(Method.GET, path, "get" + path, "test", "");
  }

  static Operation post(String path) {
    return Operation.open(Method.POST, path, "post" + path, "test", "").textBody();
  }

  InetSocketAddress address() {
    return server.address();
  }

  RawClient connect() throws IOException {
    return new RawClient(address());
  }

  @Override
  public void close() {
    server.close();
  }

  private static Credentials authenticate(@Nullable String authorization, String host) {
    if (authorization == null || authorization.isEmpty()) {
      return Credentials.ANONYMOUS;
    }
    if (authorization.equals("Bearer good")) {
      return new Credentials(new Principal("did:key:good"), null);
    }
    throw new DefraException(ErrorCode.FORBIDDEN, "invalid JWT");
  }

  static Database noDatabase() {
    return (Database)
        Proxy.newProxyInstance(
            TestServer.class.getClassLoader(),
            new Class<?>[] {Database.class},
            (proxy, method, arguments) -> {
              throw new UnsupportedOperationException(method.getName());
            });
  }
}
