package io.defradb.benchmarks.compare;

import io.defradb.benchmarks.node.NodeCommand;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Starts one of the two database nodes of a differential test as a child process, and sends it HTTP
 * requests. Not thread-safe.
 */
final class Node implements AutoCloseable {
  private static final Duration ANSWER_MAX = Duration.ofSeconds(10);
  private static final long START_MILLIS_MAX = 60_000;
  private static final long START_PAUSE_MILLIS = 20;

  private final Process process;
  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(5))
          .build();
  private final String url;

  private Node(Process process, int port) {
    this.process = process;
    url = "http://127.0.0.1:" + port + "/api/v0";
  }

  /**
   * Starts a node and returns when it responds.
   *
   * @param command see {@link NodeCommand}
   */
  static Node start(String command, Path rootdir, int port) throws IOException {
    var place = new NodeCommand(command, rootdir, port);
    Process process = place.start();
    Node node = new Node(process, port);
    long begin = System.nanoTime();
    while (!node.send(GeneratedRequest.read("{__typename}")).isAnswered()) {
      boolean isLate = System.nanoTime() - begin > START_MILLIS_MAX * 1_000_000;
      if (!process.isAlive() || isLate) {
        node.close();
        throw new IOException("the node did not start, see " + place.log());
      }
      pause();
    }
    return node;
  }

  private static void pause() throws IOException {
    try {
      Thread.sleep(START_PAUSE_MILLIS);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new IOException(stopped);
    }
  }

  private HttpRequest request(GeneratedRequest request) {
    return HttpRequest.newBuilder(URI.create(url + request.path()))
        .timeout(ANSWER_MAX)
        .header("Content-Type", "application/json")
        .method(request.method(), HttpRequest.BodyPublishers.ofString(request.body()))
        .build();
  }

  /** Subscribes to events. */
  SubscriptionCollector listen(GeneratedRequest request) throws IOException {
    try {
      return new SubscriptionCollector(
          http.send(request(request), HttpResponse.BodyHandlers.ofInputStream()).body());
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new IOException(stopped);
    }
  }

  /** Sends a request and returns the response, with status 0 if there is none in time. */
  NodeResponse send(GeneratedRequest request) {
    try {
      HttpResponse<String> response =
          http.send(request(request), HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
      return new NodeResponse(response.statusCode(), response.body());
    } catch (IOException silent) {
      return new NodeResponse(0, silent.toString());
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return new NodeResponse(0, stopped.toString());
    }
  }

  boolean isAlive() {
    return process.isAlive();
  }

  @Override
  public void close() {
    process.destroy();
    try {
      if (!process.waitFor(10, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException stopped) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
