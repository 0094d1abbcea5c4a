package io.defradb.connect.source.stream;

import io.defradb.client.NodeRefusal;
import io.defradb.connect.settings.OutageLog;
import io.defradb.connect.source.settings.ReadLimits;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.retry.Backoff;
import java.time.Duration;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the consecutive failed requests of the Kafka source, and decides whether and when to
 * retry. The first failure is logged, later ones increasingly rarely. For one thread.
 */
public final class RequestFailures {
  private static final Logger LOG = LoggerFactory.getLogger(RequestFailures.class);
  private static final Duration FIRST = Duration.ofMillis(200);

  private final String what;
  private final ReadLimits limits;
  private final Backoff backoff;
  private long failures;

  /**
   * @param what name of the requested data in log lines
   */
  public RequestFailures(String what, ReadLimits limits) {
    this.what = what;
    this.limits = limits;
    this.backoff = Backoff.doubling(FIRST, limits.pauseMax());
  }

  /**
   * Returns whether a retry may succeed. This includes a missing collection: after a purge, or on a
   * new node, its schema may follow shortly, and a gateway without a route to the node returns the
   * same error. A node reports the missing collection of a filter as an invalid argument.
   */
  public static boolean isRetryable(DefraException e) {
    return e.code().category().isRetryable()
        || e.code() == ErrorCode.COLLECTION_NOT_FOUND
        || (e.code() == ErrorCode.INVALID_ARGUMENT && e.text().startsWith("collection not found"));
  }

  public void succeeded() {
    if (failures > 0) {
      LOG.info("Request for {} succeeded after {} failures", what, failures);
    }
    failures = 0;
  }

  /** Returns the next pause. Throws after too many consecutive failures. */
  public Duration failed(RuntimeException e) {
    failures++;
    if (limits.retriesMax() >= 0 && failures > limits.retriesMax()) {
      throw new ConnectException(
          "Request for " + what + " failed after " + failures + " attempts: " + e.getMessage(), e);
    }
    if (OutageLog.isDue(failures)) {
      LOG.warn("Request for {} failed ({} times in a row): {}", what, failures, e.getMessage());
    }
    return NodeRefusal.pauseAfter(e, backoff.step(failures - 1));
  }
}
