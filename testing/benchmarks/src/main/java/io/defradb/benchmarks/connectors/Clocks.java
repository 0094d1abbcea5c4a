package io.defradb.benchmarks.connectors;

import java.time.Instant;

/**
 * Returns the wall-clock time in microseconds, for the end-to-end latency measurements of the Kafka
 * connector benchmark. Both ends of a measured path run on one machine and share it.
 */
final class Clocks {
  private Clocks() {}

  static long micros() {
    Instant now = Instant.now();
    return now.getEpochSecond() * 1_000_000 + now.getNano() / 1000;
  }
}
