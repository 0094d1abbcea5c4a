package io.defradb.http.dispatch;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.logging.Loggers;
import org.slf4j.Logger;

/**
 * The access log of the HTTP server: logs and counts every completed request, and logs every
 * internal error.
 */
public final class RequestLog {
  private static final Logger LOG = Loggers.get("http");

  private final HttpStats stats;

  public RequestLog(HttpStats stats) {
    this.stats = stats;
  }

  public void answered(String method, String path, int status, long lengthBytes, long startNanos) {
    long elapsed = System.nanoTime() - startNanos;
    stats.requests.increment();
    stats.nanos.add(elapsed);
    if (status >= 400) {
      stats.failures.increment();
    }
    if (status >= 500) {
      stats.faults.increment();
    }
    // Successful probes and scrapes would be most of a log.
    boolean isProbe =
        status == 200 && (path.startsWith("/health-check") || path.equals("/metrics"));
    if (isProbe ? LOG.isDebugEnabled() : LOG.isInfoEnabled()) {
      (isProbe ? LOG.atDebug() : LOG.atInfo())
          .addKeyValue("Method", method)
          .addKeyValue("Path", withoutSecrets(path))
          .addKeyValue("Status", status)
          .addKeyValue("LengthBytes", lengthBytes)
          .addKeyValue("ElapsedTime", duration(elapsed))
          .log("Request");
    }
  }

  /**
   * Logs an internal error. A lack of memory is also reported to the thread's exception handler,
   * which may end the process.
   */
  public void failed(String requestId, String method, String path, Throwable failure) {
    if (failure instanceof OutOfMemoryError) {
      Thread thread = Thread.currentThread();
      thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
    }
    // A full store rejects every write, and a stack trace for each would fill the disk further.
    boolean isFull =
        failure instanceof DefraException known && known.code() == ErrorCode.STORAGE_FULL;
    LOG.atError()
        .addKeyValue("RequestID", requestId)
        .addKeyValue("Method", method)
        .addKeyValue("Path", withoutSecrets(path))
        .addKeyValue("Error", String.valueOf(failure.getMessage()))
        .setCause(isFull ? null : failure)
        .log("Request failed");
  }

  /**
   * Removes the query of a CCIP request, and an API key that a client has sent instead of its ID.
   */
  static String withoutSecrets(String path) {
    return path.contains("defra_") || path.contains("/ccip/")
        ? path.replaceAll("(defra_\\p{XDigit}{16})_[^/]+", "$1")
            .replaceFirst("(/ccip/[^/]*/).+", "$1...")
        : path;
  }

  /** Formats a duration, such as {@code 49.4µs}, {@code 1.25ms} or {@code 2.5s}. */
  static String duration(long nanos) {
    if (nanos < 1_000) {
      return nanos + "ns";
    }
    if (nanos < 1_000_000) {
      return thousandths(nanos) + "µs";
    }
    if (nanos < 1_000_000_000) {
      return thousandths((nanos + 500) / 1_000) + "ms";
    }
    return thousandths((nanos + 500_000) / 1_000_000) + "s";
  }

  /**
   * Formats thousandths without trailing zeros. A formatter would cost more than reading a
   * document.
   */
  private static String thousandths(long value) {
    long whole = value / 1_000;
    long rest = value % 1_000;
    if (rest == 0) {
      return Long.toString(whole);
    }
    String digits = Long.toString(1_000 + rest);
    int end = digits.length();
    while (digits.charAt(end - 1) == '0') {
      end--;
    }
    return whole + "." + digits.substring(1, end);
  }
}
