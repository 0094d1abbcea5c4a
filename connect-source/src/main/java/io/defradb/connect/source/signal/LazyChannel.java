package io.defradb.connect.source.signal;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a channel of operator commands (signals) for the Kafka source, and opens it only at the
 * first poll. If this fails, for example because the broker's name cannot be resolved yet, the
 * exception is thrown and the next attempt follows after a pause: each attempt may take long, and
 * Kafka logs all its settings.
 */
final class LazyChannel implements SignalChannel {
  private final Supplier<SignalChannel> opener;
  private final Duration pause;
  private long nextTry = System.nanoTime();
  private @Nullable SignalChannel channel;

  LazyChannel(Supplier<SignalChannel> opener, Duration pause) {
    this.opener = opener;
    this.pause = pause;
  }

  @Override
  public List<String> poll() {
    SignalChannel open = channel;
    if (open == null) {
      long now = System.nanoTime();
      if (now - nextTry < 0) {
        return List.of();
      }
      nextTry = now + pause.toNanos();
      open = opener.get();
      channel = open;
    }
    return open.poll();
  }

  @Override
  public void acknowledge() {
    SignalChannel open = channel;
    if (open != null) {
      open.acknowledge();
    }
  }

  @Override
  public void close() {
    SignalChannel open = channel;
    if (open != null) {
      open.close();
    }
  }
}
