package io.defradb.connect.sink.write;

import io.defradb.client.NodeRefusal;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Computes how long the Kafka sink waits before it retries a request: the configured pause, or the
 * one that the node requested if that is longer.
 */
public final class RetryDelay {
  private RetryDelay() {}

  /**
   * Returns the configured pause, or that requested by the node if it is longer. The client limits
   * the latter to ten minutes.
   */
  public static Duration after(@Nullable Throwable failure, Duration set) {
    Duration asked = failure instanceof NodeRefusal refusal ? refusal.retryAfter() : Duration.ZERO;
    return asked.compareTo(set) > 0 ? asked : set;
  }
}
