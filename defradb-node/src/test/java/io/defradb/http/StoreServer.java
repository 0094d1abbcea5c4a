package io.defradb.http;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.heap.HeapBudget;
import io.defradb.http.connection.HttpServer;
import io.defradb.http.dispatch.HttpStats;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;

/** Serves some endpoints of a node over HTTP, with a real database. */
public final class StoreServer implements AutoCloseable {
  private final HttpClient client = HttpClient.newHttpClient();
  private final TransactionSessions transactions;
  private final HttpServer server;

  /** Starts the server. {@code memory} is the limit for all requests together. */
  public StoreServer(Database database, HeapBudget memory, List<Endpoint> endpoints) {
    transactions = new TransactionSessions(database, Duration.ofMinutes(1), 0, System::nanoTime, 1);
    server =
        new HttpServer(
            TestServer.settings(),
            work -> {
              var thread = new Thread(work, "test-http");
              thread.setDaemon(true);
              return thread;
            },
            new HttpStats(),
            memory);
    server.bind();
    server.serve(
        new HttpApi(
            endpoints,
            transactions,
            (authorization, host) -> Credentials.ANONYMOUS,
            (principal, permission) -> {}));
  }

  /** Opens a transaction for a client, and returns its ID for the header {@code x-defradb-tx}. */
  public String openTransaction() {
    return ""
        + transactions
            .open(false, new CallerQuota(Principal.ANONYMOUS, (principal, permission) -> {}))
            .id();
  }

  /** Sends a POST request. {@code headers} are alternating names and values. */
  public HttpResponse<String> post(String path, String body, String... headers)
      throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + server.address().getPort() + "/api/v0" + path);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri)
            .timeout(Duration.ofMinutes(1))
            .POST(BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return client.send(request.build(), BodyHandlers.ofString());
  }

  @Override
  public void close() {
    server.close();
  }
}
