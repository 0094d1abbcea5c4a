package io.defradb.compare;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.defradb.compare.run.Result;
import io.defradb.compare.run.Result.Status;
import io.defradb.compare.run.Verdict;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Serves the results of scheduled comparisons to Prometheus. Safe for use by many threads. */
final class Metrics implements AutoCloseable {
  private final HttpServer server;
  private final Duration interval;

  /** The last results that have not failed, by collection. A failure must not end an alert. */
  private final Map<String, List<Result>> results = new TreeMap<>();

  private long lastSuccessSeconds;

  Metrics(InetSocketAddress address, Duration interval) throws IOException {
    this.interval = interval;
    this.server = HttpServer.create(address, 0);
    server.createContext("/metrics", this::respond);
    server.start();
  }

  synchronized void update(Report report, Instant now) {
    if (!report.error().isEmpty()) {
      return;
    }
    Map<String, List<Result>> latest =
        report.results().stream().collect(Collectors.groupingBy(Result::collection));
    results.keySet().retainAll(latest.keySet());
    latest.forEach((collection, ofHubs) -> {
      if (!hasFailure(ofHubs) || hasDifference(ofHubs)) {
        results.put(collection, ofHubs);
      }
    });
    if (!hasFailure(report.results()) && !report.hasSilentHub()) {
      lastSuccessSeconds = now.getEpochSecond();
    }
  }

  private static boolean hasFailure(List<Result> some) {
    return some.stream().anyMatch(result -> result.status() == Status.FAILED);
  }

  private static boolean hasDifference(List<Result> some) {
    return some.stream().anyMatch(result -> result.status() == Status.DIFFERENT);
  }

  private synchronized String toText() {
    var text = new StringBuilder();
    describe(text, "rows", "Rows by their state in the last comparison; the maximum over the hubs");
    results.forEach((collection, ofHubs) -> {
      for (Verdict verdict : Verdict.values()) {
        long rows = ofHubs.stream().mapToLong(it -> it.tally().count(verdict)).max().orElse(0);
        text.append("defradb_compare_rows{collection=\"").append(collection);
        text.append("\",state=\"").append(Report.word(verdict)).append("\"} ");
        text.append(rows).append('\n');
      }
    });
    describe(
        text, "last_success_timestamp_seconds", "End of the last run that compared all tables");
    text.append("defradb_compare_last_success_timestamp_seconds ").append(lastSuccessSeconds);
    describe(text.append('\n'), "interval_seconds", "Pause between two runs");
    text.append("defradb_compare_interval_seconds ").append(interval.toSeconds());
    return text.append('\n').toString();
  }

  private static void describe(StringBuilder text, String name, String help) {
    text.append("# HELP defradb_compare_").append(name).append(' ').append(help).append('\n');
    text.append("# TYPE defradb_compare_").append(name).append(" gauge\n");
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      byte[] body = toText().getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
