package io.defradb.replication.pull;

import io.defradb.event.EventBus;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.transport.EventLoop;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Lets requests wait until the log grows or the collections change. A connection has at most one
 * waiting request. Thread-safe and non-blocking.
 */
final class LogWaits implements AutoCloseable {
  private final EventLoop loop;
  private final EventBus.Subscription subscription;
  private final AtomicLong events = new AtomicLong();
  private final AtomicBoolean isWakeNeeded = new AtomicBoolean();
  private final Map<Connection, Wait> waiting = new ConcurrentHashMap<>();

  private record Wait(CompletableFuture<Void> change, CompletableFuture<Boolean> result) {}

  LogWaits(EventLoop loop, EventBus bus) {
    this.loop = loop;
    this.subscription = bus.subscribe(advanced -> changed());
  }

  /**
   * Returns the number of changes so far. Read it before the log, and pass it to {@link #await}.
   */
  long count() {
    return events.get();
  }

  /**
   * Completes with true {@code delay} after a change, and with false after the timeout or the
   * connection's next request.
   */
  CompletionStage<Boolean> await(
      Connection connection, long count, Duration delay, Duration timeout) {
    var wait = new Wait(new CompletableFuture<>(), new CompletableFuture<>());
    end(waiting.put(connection, wait));
    EventLoop.Timer timer = loop.schedule(timeout, () -> end(wait));
    var unused = wait.change.thenRun(() -> loop.schedule(delay, () -> wait.result.complete(true)));
    isWakeNeeded.set(true);
    if (events.get() != count) {
      wait.change.complete(null);
    }
    return wait.result.whenComplete(
        (isChanged, never) -> {
          timer.cancel();
          waiting.remove(connection, wait);
        });
  }

  /** Ends the wait of a connection's earlier request, which its client has abandoned. */
  void cancel(Connection connection) {
    end(waiting.get(connection));
  }

  private static void end(@Nullable Wait wait) {
    if (wait != null) {
      wait.result.complete(false);
    }
  }

  private void changed() {
    events.incrementAndGet();
    if (isWakeNeeded.getAndSet(false)) {
      loop.execute(() -> waiting.values().forEach(wait -> wait.change.complete(null)));
    }
  }

  @Override
  public void close() {
    subscription.close();
  }
}
