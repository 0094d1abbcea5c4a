package io.defradb.benchmarks.connectors;

import io.defradb.benchmarks.node.HttpConnection;
import io.defradb.quickstart.server.QuickstartException;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * A load generator for the Kafka connector benchmark that creates documents directly on the
 * database node, by one GraphQL mutation each. The documents are those of {@link Records}.
 */
final class Mutations {
  private static final int CONNECTIONS = 8;
  private static final String CREATE =
      "mutation($id: String, $name: String, $age: Int, $score: Float64, $sent: Int) {"
          + " create_Person(input: {id: $id, name: $name, age: $age, score: $score, sent: $sent})"
          + " { _docID } }";
  private static final String BODY =
      "{\"query\":\""
          + CREATE
          + "\",\"variables\":{\"id\":\"mutation-%08d\",\"name\":\"Name of %s\",\"age\":%d,"
          + "\"score\":%d.25,\"sent\":%d}}";

  private final URI node;

  Mutations(URI node) {
    this.node = node;
  }

  /**
   * Creates new documents at a constant rate. Each contains the time of its request in
   * microseconds.
   */
  void writePaced(int count, int perSecond) throws InterruptedException {
    ExecutorService connections = Executors.newFixedThreadPool(CONNECTIONS);
    try {
      var pace = new Pace(perSecond);
      List<Future<?>> ends = new ArrayList<>();
      for (int first = 0; first < CONNECTIONS; first++) {
        int own = first;
        ends.add(
            connections.submit(() -> {
              try (var connection = new HttpConnection(node.getPort())) {
                for (int i = own; i < count; i += CONNECTIONS) {
                  pace.await(i);
                  create(connection, i);
                }
              }
              return null;
            }));
      }
      for (Future<?> end : ends) {
        end.get();
      }
    } catch (ExecutionException e) {
      throw new QuickstartException("The node rejected a mutation: " + e.getMessage(), e);
    } finally {
      connections.shutdownNow();
    }
  }

  private static void create(HttpConnection connection, int number) throws IOException {
    String body =
        String.format(
            Locale.ROOT,
            BODY,
            number,
            Integer.toString(number, 36),
            number % 100,
            number % 1000,
            Clocks.micros());
    String answer = connection.request("POST", "/graphql", body);
    if (!answer.contains("\"_docID\"")) {
      throw new IOException(answer);
    }
  }
}
