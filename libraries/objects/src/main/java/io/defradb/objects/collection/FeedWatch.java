package io.defradb.objects.collection;

import io.defradb.logging.Loggers;
import io.defradb.objects.Watch;
import io.defradb.objects.spi.ChangeReader;
import io.defradb.retry.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** The thread of a listener. It repeats a step until it is closed, and backs off after failures. */
abstract class FeedWatch implements Watch {
  private static final Logger LOG = Loggers.get("objects");
  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofMillis(100), Duration.ofSeconds(10));

  private final String collection;
  private final Supplier<ChangeReader> feed;
  private final Consumer<? super RuntimeException> onFailure;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile ChangeReader reader;

  /** Opens the feed on the caller's thread, so that no later change is missed. */
  FeedWatch(
      String collection,
      Supplier<ChangeReader> feed,
      Consumer<? super RuntimeException> onFailure) {
    this.collection = collection;
    this.feed = feed;
    this.onFailure = onFailure;
    this.reader = feed.get();
  }

  /** Waits for changes and calls the listener. */
  abstract void step() throws InterruptedException;

  final Watch start() {
    var thread = new Thread(this::run, "defradb-watch-" + collection);
    thread.setDaemon(true);
    thread.start();
    return this;
  }

  private void run() {
    long failures = 0;
    try {
      while (!pause(failures == 0 ? Duration.ZERO : BACKOFF.step(failures - 1))) {
        try {
          step();
          failures = 0;
        } catch (RuntimeException failure) {
          if (failures++ == 0 && !reader.isClosed()) {
            report(failure);
          }
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    } finally {
      close();
    }
  }

  /** Waits, and returns whether the watch or its database is closed. */
  final boolean pause(Duration time) throws InterruptedException {
    return closed.await(time.toNanos(), TimeUnit.NANOSECONDS) || reader.isClosed();
  }

  final List<?> nextEntries() throws InterruptedException {
    return reader.next();
  }

  final void acknowledge(Map<?, ?> entry) {
    reader.acknowledge(entry);
  }

  /** Continues at the end of the feed. */
  final void skipEntries() {
    ChangeReader former = reader;
    reader = feed.get();
    former.close();
    if (closed.getCount() == 0) {
      reader.close();
    }
  }

  final void report(RuntimeException failure) {
    if (closed.getCount() > 0) {
      LOG.atWarn()
          .addKeyValue("Collection", collection)
          .addKeyValue("Error", failure.getMessage())
          .log("Watching a collection failed");
      call(onFailure, failure);
    }
  }

  /** Returns whether the listener has taken the value without an exception. */
  final <V> boolean call(Consumer<? super V> listener, V value) {
    try {
      if (closed.getCount() > 0) {
        listener.accept(value);
        return true;
      }
    } catch (RuntimeException | AssertionError failure) {
      LOG.atWarn()
          .addKeyValue("Collection", collection)
          .setCause(failure)
          .log("A listener of a collection failed");
    }
    return false;
  }

  @Override
  public final void close() {
    closed.countDown();
    reader.close();
  }
}
