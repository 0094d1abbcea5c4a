package io.defradb.replication.headexchange;

import io.defradb.libp2p.transport.EventLoop;
import io.defradb.logging.Loggers;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Schedules the periodic reconciliation of collections with one peer: every minute, and sooner
 * after a failure. While the collections differ in documents that neither side can use, such as
 * those of a collection that only one node follows, the pauses grow up to 15 minutes. Used on one
 * event loop only.
 */
final class ExchangeSchedule {
  private static final Logger LOG = Loggers.get("net");
  private static final Duration PAUSE = Duration.ofMinutes(1);
  private static final Duration PAUSE_MAX = Duration.ofMinutes(15);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(10);

  private final EventLoop loop;
  private final Supplier<CompletionStage<Boolean>> exchange;
  private Duration pause = PAUSE;
  private Duration pauseAfterFailure = PAUSE_AFTER_FAILURE;
  private EventLoop.@Nullable Timer timer;
  private boolean isStopped;

  /**
   * Creates a schedule. {@code exchange} returns whether collections still differ although nothing
   * could be fetched.
   */
  ExchangeSchedule(EventLoop loop, Supplier<CompletionStage<Boolean>> exchange) {
    this.loop = loop;
    this.exchange = exchange;
  }

  /** Starts the first exchange. */
  void start() {
    timer = null;
    var unused =
        exchange
            .get()
            .whenComplete(
                (isFruitless, failure) -> loop.execute(() -> continueAfter(isFruitless, failure)));
  }

  private void continueAfter(@Nullable Boolean isFruitless, @Nullable Throwable failure) {
    if (isStopped) {
      return;
    }
    if (failure != null) {
      LOG.atDebug().addKeyValue("Error", failure.getMessage()).log("Exchanging heads failed");
      timer = loop.schedule(pauseAfterFailure, this::start);
      pauseAfterFailure = longer(pauseAfterFailure);
      return;
    }
    pause = Boolean.TRUE.equals(isFruitless) ? longer(pause) : PAUSE;
    pauseAfterFailure = PAUSE_AFTER_FAILURE;
    timer = loop.schedule(pause, this::start);
  }

  private static Duration longer(Duration pause) {
    Duration longer = pause.multipliedBy(2);
    return longer.compareTo(PAUSE_MAX) < 0 ? longer : PAUSE_MAX;
  }

  void stop() {
    isStopped = true;
    if (timer != null) {
      timer.cancel();
    }
  }
}
