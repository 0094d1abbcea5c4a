package io.defradb.replication.pacing;

import java.time.Duration;

/**
 * A token bucket for one collection and one peer. Bytes are counted after they were sent, so a
 * large document passes at once and is followed by a long pause. Not thread-safe.
 */
final class FlowRate {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final int GROWTH_MAX = 4;
  private static final int CHANGES_MAX = 256;

  private long bytesPerSecond;
  private long updatedNanos;

  /** Bytes sent beyond the rate. Unused bytes of the last second make it negative. */
  private double excessBytes;

  private int lastChanges;
  private long lastBytes;

  FlowRate(long bytesPerSecond, long nowNanos) {
    this.bytesPerSecond = bytesPerSecond;
    this.updatedNanos = nowNanos;
  }

  /** Returns the time until more may be sent, at the rate that applies from now on. */
  Duration delay(long rate, long nowNanos) {
    advance(nowNanos);
    bytesPerSecond = rate;
    return Duration.ofMillis((long) Math.ceil(Math.max(0, excessBytes) * 1000 / rate));
  }

  /** Estimates from the last batch how many changes take a second. */
  int changesMax() {
    double fitting = (double) lastChanges * bytesPerSecond / Math.max(1, lastBytes);
    return (int) Math.max(1, Math.min(fitting, Math.min(CHANGES_MAX, GROWTH_MAX * lastChanges)));
  }

  void began(int changes) {
    lastChanges = changes;
    lastBytes = 0;
  }

  void sent(long bytes, long nowNanos) {
    advance(nowNanos);
    excessBytes += bytes;
    lastBytes += bytes;
  }

  private void advance(long nowNanos) {
    double allowed = (nowNanos - updatedNanos) / NANOS_PER_SECOND * bytesPerSecond;
    excessBytes = Math.max(-bytesPerSecond, excessBytes - allowed);
    updatedNanos = nowNanos;
  }
}
