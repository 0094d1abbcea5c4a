package io.defradb.benchmarks.retention;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.client.DefraClient;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

/** Writes readings to an edge, and backs off while the edge is full or its replicator lags. */
final class ReadingWriter {
  private static final int BATCH = 250;
  private static final Instant FIRST = Instant.parse("2026-01-01T00:00:00Z");

  private final DefraClient edge;
  private final String collection;
  private final long lagMax;
  private final boolean isOneDocument;
  private String path;
  private volatile int written;
  private int rejections;

  /** {@code lagMax} is the number of commits that may wait for the hub. */
  ReadingWriter(DefraClient edge, String collection, long lagMax, boolean isOneDocument) {
    this.isOneDocument = isOneDocument;
    this.path = "/collections/" + collection;
    this.edge = edge;
    this.collection = collection;
    this.lagMax = lagMax;
  }

  int written() {
    return written;
  }

  int rejections() {
    return rejections;
  }

  /**
   * Writes until it has written {@code count} readings in all or the time has passed, and waits
   * until the hub has them. Each update has its own transaction, because the source makes one event
   * for a document and transaction.
   */
  void write(int count, Duration timeMax) throws InterruptedException {
    long begin = System.nanoTime();
    if (isOneDocument && written == 0) {
      send("POST", path, reading(0));
      path +=
          "/"
              + Pipeline.send(
                      edge, "POST", "/graphql", "{\"query\":\"{" + collection + "{_docID}}\"}")
                  .findPath("_docID")
                  .asText();
      written = 1;
    }
    while (written < count && System.nanoTime() - begin < timeMax.toNanos()) {
      int end = Math.min(count, written + BATCH);
      List<String> batch = IntStream.range(written, end).mapToObj(ReadingWriter::reading).toList();
      if (isOneDocument) {
        for (String reading : batch) {
          send("PATCH", path, reading);
        }
      } else {
        send("POST", path, "[" + String.join(",", batch) + "]");
      }
      written = end;
      awaitLag(lagMax);
    }
    awaitLag(0);
  }

  private static String reading(int number) {
    return "{\"sensor\":\"pump-1\",\"time\":\""
        + FIRST.plusSeconds(number)
        + "\",\"value\":"
        + (number * 7919L % 10_000) / 100.0
        + "}";
  }

  private void send(String method, String path, String body) throws InterruptedException {
    long begin = System.nanoTime();
    while (true) {
      try {
        Pipeline.send(edge, method, path, body);
        return;
      } catch (DefraException failure) {
        if (failure.code() != ErrorCode.STORAGE_FULL && failure.code() != ErrorCode.BUSY) {
          throw failure;
        }
        rejections++;
        Pipeline.pause(begin, failure.getMessage());
      }
    }
  }

  private void awaitLag(long max) throws InterruptedException {
    long begin = System.nanoTime();
    while (true) {
      JsonNode status = edge.call("GET", "/p2p/status", null).required(0);
      if (status.required("Lag").asLong() + status.required("OwedDocuments").asLong() <= max) {
        return;
      }
      Pipeline.pause(begin, status.toString());
    }
  }
}
