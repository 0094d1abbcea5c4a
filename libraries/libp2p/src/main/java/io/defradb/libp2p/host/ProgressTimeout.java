package io.defradb.libp2p.host;

import io.defradb.libp2p.transport.EventLoop;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A timeout for a response from a peer that does not expire while data moves on the connection. On
 * a slow link, the request or the response can take long, or wait behind the data of other streams.
 * A peer that only keeps the connection busy gains at most {@link #EXTENSION_MAX}. Thread-safe.
 */
public final class ProgressTimeout implements EventLoop.Timer {
  /** Maximum time that progress adds to a limit. It suffices for 4 MiB at 20 kbit/s. */
  public static final Duration EXTENSION_MAX = Duration.ofMinutes(30);

  private final EventLoop loop;
  private final Duration limit;
  private final Supplier<Optional<Duration>> sinceProgress;
  private final Runnable onTimeout;
  private final long endNanos;
  private volatile EventLoop.Timer timer = () -> {};
  private volatile boolean isCancelled;

  private ProgressTimeout(
      EventLoop loop,
      Duration limit,
      Supplier<Optional<Duration>> sinceProgress,
      Runnable onTimeout) {
    this.loop = loop;
    this.limit = limit;
    this.sinceProgress = sinceProgress;
    this.onTimeout = onTimeout;
    this.endNanos = loop.nanoTime() + limit.toNanos() + EXTENSION_MAX.toNanos();
  }

  /** Runs a task on the connection's event loop after {@code limit} without progress. */
  public static EventLoop.Timer start(Connection connection, Duration limit, Runnable onTimeout) {
    return start(
        connection.loop(), limit, () -> Optional.of(connection.sinceProgress()), onTimeout);
  }

  /**
   * Runs a task on an event loop after {@code limit} without progress.
   *
   * @param sinceProgress returns the time since the last progress, empty = there was none
   */
  public static EventLoop.Timer start(
      EventLoop loop,
      Duration limit,
      Supplier<Optional<Duration>> sinceProgress,
      Runnable onTimeout) {
    return new ProgressTimeout(loop, limit, sinceProgress, onTimeout).checkAfter(limit);
  }

  private ProgressTimeout checkAfter(Duration delay) {
    timer = loop.schedule(delay, this::check);
    return this;
  }

  private void check() {
    if (isCancelled) {
      return;
    }
    Duration left = limit.minus(sinceProgress.get().orElse(limit));
    if (left.toNanos() > 0 && endNanos - loop.nanoTime() > 0) {
      checkAfter(left);
    } else {
      onTimeout.run();
    }
  }

  @Override
  public void cancel() {
    isCancelled = true;
    timer.cancel();
  }
}
