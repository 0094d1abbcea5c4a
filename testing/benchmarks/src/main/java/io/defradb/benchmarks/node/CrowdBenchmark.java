package io.defradb.benchmarks.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A stress test that sends a database node random requests of very different sizes from many
 * clients, some of which disconnect early, and checks its health meanwhile. Prints the figures, and
 * exits with 1 if a response had status 500, the node ended, or the 99th percentile of the health
 * checks was slow.
 *
 * <pre>
 * --node COMMAND    starts the node, see {@link NodeCommand}
 * --requests 100000
 * --clients 200
 * --seed 1          equal seeds create equal requests
 * --port 19281
 * </pre>
 */
public final class CrowdBenchmark {
  private static final double HEALTH_MILLIS_MAX = 100;
  private static final int HEALTH_PAUSE_MILLIS = 20;

  private final NodeProcess node;
  private final int port;
  private final CrowdTally tally = new CrowdTally();

  private CrowdBenchmark(NodeProcess node, int port) {
    this.node = node;
    this.port = port;
  }

  public static void main(String[] arguments) throws Exception {
    CommandOptions options =
        CommandOptions.parse(
            arguments,
            Map.of(
                "--node",
                CommandOptions.BUILT_NODE,
                "--requests",
                "100000",
                "--clients",
                "200",
                "--seed",
                "1",
                "--port",
                "19281"));
    int port = options.integer("--port");
    Path folder = Files.createTempDirectory("crowd");
    NodeProcess node = NodeProcess.start(options.text("--node"), folder.resolve("node"), port);
    System.out.println("node " + node.pid() + ", its log is in " + folder);
    var run = new CrowdBenchmark(node, port);
    boolean isPassed;
    try {
      isPassed =
          run.run(
              options.number("--requests"), options.integer("--clients"), options.number("--seed"));
    } finally {
      node.stop();
    }
    System.exit(isPassed ? 0 : 1);
  }

  private boolean run(long requests, int clients, long seed)
      throws IOException, InterruptedException, ExecutionException {
    CrowdClient.prepare(port);
    var isOver = new AtomicBoolean();
    var next = new AtomicLong();
    long begin = System.nanoTime();
    ExecutorService threads = Executors.newFixedThreadPool(clients + 1);
    Future<?> health = threads.submit(() -> watchHealth(isOver));
    List<Future<?>> running = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      running.add(
          threads.submit(() -> {
            try (var client = new CrowdClient(port, tally)) {
              for (long n = next.getAndIncrement(); n < requests; n = next.getAndIncrement()) {
                client.sendRequest(seed, n);
              }
            }
            return null;
          }));
    }
    for (Future<?> client : running) {
      client.get();
    }
    double seconds = (System.nanoTime() - begin) / 1e9;
    isOver.set(true);
    health.get();
    threads.shutdown();
    boolean isAlive = node.isAlive();
    System.out.printf(
        "%,d requests, %d clients, seed %d: %.0f s, %.0f per second%n",
        requests, clients, seed, seconds, requests / seconds);
    if (isAlive) {
      System.out.printf("memory of the node: %.0f MB at most%n", node.statusMegabytes("VmHWM"));
    }
    System.out.print(tally.text());
    System.out.println(isAlive ? "the node is still running" : "THE NODE HAS ENDED");
    return isAlive && !tally.hasFault() && tally.healthMillis(0.99) < HEALTH_MILLIS_MAX;
  }

  /**
   * Checks the node's health like a supervisor: one request after the other, each on its own
   * connection.
   */
  private Void watchHealth(AtomicBoolean isOver) throws IOException {
    while (!isOver.get()) {
      long begin = System.nanoTime();
      try (var client = new CrowdClient(port, tally)) {
        client.checkHealth();
        tally.health(System.nanoTime() - begin);
      }
      NodeProcess.pause(HEALTH_PAUSE_MILLIS);
    }
    return null;
  }
}
