package io.defradb.replication.gate.changes;

import io.defradb.event.EventBus;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Lets requests wait until a log entry concerns them, or the collections or the sharing change. A
 * connection has at most one waiting request. Thread-safe and non-blocking.
 */
final class LogWaits implements ConnectionListener, AutoCloseable {
  /** Delay between a change and its scan, so that a scan covers several commits. */
  private static final Duration DELAY = Duration.ofMillis(4);

  /** Further delay for each waiting request, which limits the share of time spent on scans. */
  private static final Duration DELAY_PER_WAIT = Duration.ofNanos(100_000);

  private final EventLoop loop;
  private final Task scans;
  private final WaitScan scan;
  private final EventBus.Subscription subscription;
  private final Map<Connection, LogWait> waiting = new LinkedHashMap<>();
  private Version version = new Version(0, 0);

  /** Counts the changes of the store, and the calls of {@link #wakeAll}. */
  record Version(long store, long sharing) {}

  LogWaits(Scheduler scheduler, EventBus bus, WaitScan scan) {
    this.loop = scheduler.loop();
    this.scans = scheduler.task("Scanning the log for waiting peers", Backoff.LOCAL, this::runScan);
    this.scan = scan;
    this.subscription = bus.subscribe(advanced -> changed());
  }

  /** Returns the current version. Read it before the log, and pass it to {@link #await}. */
  synchronized Version version() {
    return version;
  }

  /** Returns the {@link LogWait#result} of a new wait, which also ends after the timeout. */
  CompletionStage<Long> await(
      Connection connection, Poll.Interest interest, Version read, Duration timeout) {
    var wait = new LogWait(interest);
    LogWait earlier;
    Version current;
    synchronized (this) {
      earlier = waiting.put(connection, wait);
      current = version;
    }
    abandon(earlier);
    EventLoop.Timer timer = loop.schedule(timeout, wait::wake);
    if (!connection.isOpen()) {
      abandon(wait);
    } else if (current.sharing != read.sharing) {
      wait.result.complete(interest.seq());
    } else if (current.store != read.store) {
      changed();
    }
    return wait.result.whenComplete((seq, never) -> {
      timer.cancel();
      remove(connection, wait);
    });
  }

  private synchronized void remove(Connection connection, LogWait wait) {
    waiting.remove(connection, wait);
  }

  /** Ends the wait of a connection's earlier request, which its client has abandoned. */
  void cancel(Connection connection) {
    LogWait wait;
    synchronized (this) {
      wait = waiting.get(connection);
    }
    abandon(wait);
  }

  @Override
  public void disconnected(Connection connection) {
    cancel(connection);
  }

  private static void abandon(@Nullable LogWait wait) {
    if (wait != null) {
      wait.result.complete(LogWait.ENDED);
    }
  }

  /** Lets all waiting requests read their pages again. */
  void wakeAll() {
    synchronized (this) {
      version = new Version(version.store, version.sharing + 1);
    }
    waits().forEach(LogWait::wake);
  }

  private synchronized List<LogWait> waits() {
    return List.copyOf(waiting.values());
  }

  private synchronized void changed() {
    version = new Version(version.store + 1, version.sharing);
    if (!waiting.isEmpty()) {
      scans.request(delay());
    }
  }

  private synchronized Duration delay() {
    return DELAY.plus(DELAY_PER_WAIT.multipliedBy(waiting.size()));
  }

  private CompletionStage<Outcome> runScan() {
    List<LogWait> waits = waits();
    try {
      if (scan.run(waits)) {
        scans.request();
      }
    } catch (RuntimeException failure) {
      waits.forEach(LogWait::wake); // each request then reads the entries, and reports its failure
    }
    return new Outcome.Pause(delay()).now();
  }

  @Override
  public void close() {
    subscription.close();
    waits().forEach(LogWaits::abandon);
  }
}
