package io.defradb.benchmarks.retention;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.client.DefraClient;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.IntStream;

/** Writes readings to an edge, and backs off while the edge is full or its replicator lags. */
final class ReadingWriter {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int BATCH = 250;
  private static final Instant FIRST = Instant.parse("2026-01-01T00:00:00Z");

  private final DefraClient edge;
  private final String collection;
  private final long lagMax;
  private final boolean isOneDocument;
  private String docId = "";
  private volatile int written;
  private int rejections;

  /** {@code lagMax} is the number of commits that may wait for the hub. */
  ReadingWriter(DefraClient edge, String collection, long lagMax, boolean isOneDocument) {
    this.isOneDocument = isOneDocument;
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
   * until the hub has them. Each request has a batch of readings.
   */
  void write(int count, Duration timeMax) throws InterruptedException {
    long begin = System.nanoTime();
    if (isOneDocument && written == 0 && count > 0) {
      create(IntStream.of(0));
      docId = edge.graphql("{" + collection + "{_docID}}", Map.of()).findPath("_docID").asText();
      written = 1;
    }
    while (written < count && System.nanoTime() - begin < timeMax.toNanos()) {
      int end = Math.min(count, written + BATCH);
      if (isOneDocument) {
        update(IntStream.range(written, end));
      } else {
        create(IntStream.range(written, end));
      }
      written = end;
      awaitLag(lagMax);
    }
    awaitLag(0);
  }

  private void create(IntStream numbers) throws InterruptedException {
    String body = JSON.valueToTree(numbers.mapToObj(ReadingWriter::reading).toList()).toString();
    retry(() -> Pipeline.send(edge, "POST", "/collections/" + collection, body));
  }

  /** Makes a commit for each reading. */
  private void update(IntStream numbers) throws InterruptedException {
    Map<String, Object> variables = new LinkedHashMap<>();
    numbers.forEach(number -> variables.put("r" + variables.size(), reading(number)));
    var declarations = new StringJoiner(", ", "mutation($id: [ID], ", ")");
    var updates = new StringJoiner(" ", "{", "}");
    for (String name : variables.keySet()) {
      declarations.add("$%s: %sMutationInputArg".formatted(name, collection));
      updates.add(
          "%s: update_%s(docID: $id, input: $%s) { _docID }".formatted(name, collection, name));
    }
    variables.put("id", List.of(docId));
    retry(() -> edge.graphql(declarations.toString() + updates, variables));
  }

  private static Map<String, Object> reading(int number) {
    return Map.of(
        "sensor",
        "pump-1",
        "time",
        FIRST.plusSeconds(number).toString(),
        "value",
        (number * 7919L % 10_000) / 100.0);
  }

  private interface Request {
    void send() throws InterruptedException;
  }

  private void retry(Request request) throws InterruptedException {
    long begin = System.nanoTime();
    while (true) {
      try {
        request.send();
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
