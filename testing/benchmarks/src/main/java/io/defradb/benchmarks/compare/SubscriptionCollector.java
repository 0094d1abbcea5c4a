package io.defradb.benchmarks.compare;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the events of a GraphQL subscription on a background thread, so that a differential test
 * can compare those of two nodes.
 */
final class SubscriptionCollector implements AutoCloseable {
  private final InputStream body;
  private final List<String> lines = new ArrayList<>();

  SubscriptionCollector(InputStream body) {
    this.body = body;
    var reader = new Thread(this::read, "events");
    reader.setDaemon(true);
    reader.start();
  }

  private void read() {
    try (var reader = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        add(line);
      }
    } catch (IOException closed) {
      add("closed"); // distinguishes a closed stream from an open one without events
    }
  }

  private synchronized void add(String line) {
    if (!line.isEmpty()) {
      lines.add(line);
      notifyAll();
    }
  }

  /** Returns the events received so far. */
  synchronized List<String> lines() {
    return List.copyOf(lines);
  }

  /** Waits until {@code count} lines were received, at most {@code millisMax}. */
  synchronized void await(int count, long millisMax) {
    long end = System.nanoTime() + millisMax * 1_000_000;
    try {
      for (long left = millisMax; lines.size() < count && left > 0; ) {
        wait(left);
        left = (end - System.nanoTime()) / 1_000_000;
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() throws IOException {
    body.close();
  }
}
