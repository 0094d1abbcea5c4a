package io.defradb.http.dispatch;

import io.defradb.http.StreamBuffer;
import io.defradb.http.StreamSource;
import java.time.Duration;

/**
 * Ends a streamed response when the caller's token expires. The response is truncated, so that the
 * client notices it and resumes with a new token.
 */
final class ExpiringStream implements StreamSource {
  /** Longer lifetimes do not fit in nanoseconds, and no connection lasts that long. */
  private static final Duration LIFETIME_MAX = Duration.ofDays(36_500);

  private final StreamSource source;
  private final long endNanos;

  /**
   * Wraps a source.
   *
   * @param startNanos the {@link System#nanoTime} at which the token was verified
   * @param validFor the token's remaining lifetime at that time
   */
  ExpiringStream(StreamSource source, long startNanos, Duration validFor) {
    this.source = source;
    this.endNanos =
        startNanos + (validFor.compareTo(LIFETIME_MAX) < 0 ? validFor : LIFETIME_MAX).toNanos();
  }

  @Override
  public void open(Runnable wake) {
    source.open(wake);
  }

  @Override
  public boolean hasEnd() {
    return source.hasEnd();
  }

  @Override
  public Progress pull(StreamBuffer out) {
    long leftNanos = endNanos - System.nanoTime();
    if (leftNanos <= 0) {
      return Progress.CUT;
    }
    Progress progress = source.pull(out);
    return progress.kind() == Progress.Kind.WAIT
        ? Progress.waitAtMost(Math.min(progress.waitMillisMax(), leftNanos / 1_000_000 + 1))
        : progress;
  }

  @Override
  public void close() {
    source.close();
  }
}
