package io.defradb.http.dispatch;

import io.defradb.http.RequestSummary;
import io.defradb.logging.Loggers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

/** Logs and counts the queries and mutations of one request that take too long. */
final class SlowQueryLog {
  private static final Logger LOG = Loggers.get("http");

  private final Duration threshold;
  private final HttpStats stats;
  private @Nullable RequestSummary request;
  private String user = "";
  private @Nullable Supplier<String> shape;
  private long mostDiscarded;
  private Supplier<List<String>> missingIndexes = List::of;

  /** Creates a log. A threshold of zero turns it off. */
  SlowQueryLog(Duration threshold, HttpStats stats) {
    this.threshold = threshold;
    this.stats = stats;
  }

  /** Notes the request and the DID of its caller, which is empty for an anonymous one. */
  void begin(RequestSummary summary, String did) {
    this.request = summary;
    this.user = did;
  }

  void describe(Supplier<String> textWithoutValues) {
    this.shape = textWithoutValues;
  }

  /** Keeps the advice for the step that has discarded the most rows. */
  void noteDiscarded(long rows, Supplier<List<String>> indexes) {
    if (rows >= mostDiscarded) {
      mostDiscarded = rows;
      missingIndexes = indexes;
    }
  }

  /** Reports work that has ended, if it was slow. */
  void end(long nanos, boolean isCompleted) {
    if (threshold.isZero() || nanos < threshold.toNanos()) {
      return;
    }
    stats.slow.increment();
    LoggingEventBuilder line =
        LOG.atInfo()
            .addKeyValue("Millis", TimeUnit.NANOSECONDS.toMillis(nanos))
            .addKeyValue("Completed", isCompleted);
    if (request != null) {
      line = line.addKeyValue("Route", request.method() + " " + request.path());
    }
    if (!user.isEmpty()) {
      line = line.addKeyValue("User", user);
    }
    if (shape != null) {
      line = line.addKeyValue("Query", shape.get());
    }
    List<String> indexes = missingIndexes.get();
    if (!indexes.isEmpty()) {
      line = line.addKeyValue("MissingIndex", String.join(" ", indexes));
    }
    line.log("Slow query");
  }
}
