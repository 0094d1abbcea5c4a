package io.defradb.replication.erasure;

import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.logging.Loggers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs a task for a peer on request, never twice at a time. It repeats an unfinished task with
 * backoff while the task is wanted. Thread-safe; its state belongs to the host's loop.
 */
final class PeerTasks {
  private static final Logger LOG = Loggers.get("net");
  private static final Duration GATHERING = Duration.ofMillis(20);
  private static final Duration BACKOFF_MIN = Duration.ofSeconds(2);
  private static final int DOUBLINGS_MAX = 10;

  private final Host host;
  private final Executor workers;
  private final Predicate<PeerId> isWanted;
  private final Function<PeerId, CompletionStage<Boolean>> task;
  private final Map<PeerId, State> states = new HashMap<>();
  private volatile boolean isClosed;

  private static final class State {
    /** The timer of the backoff; {@code null} while the task runs or is about to. */
    EventLoop.@Nullable Timer retry;

    boolean isRequested;
    int failures;
  }

  /** {@code task} starts on a worker, and returns whether it has finished. */
  PeerTasks(
      Host host,
      Executor workers,
      Predicate<PeerId> isWanted,
      Function<PeerId, CompletionStage<Boolean>> task) {
    this.host = host;
    this.workers = workers;
    this.isWanted = isWanted;
    this.task = task;
  }

  void request(PeerId peer) {
    host.loop()
        .run(
            () -> {
              State state = states.get(peer);
              if (state != null && state.retry == null) {
                state.isRequested = true;
              } else {
                if (state != null && state.retry != null) {
                  state.retry.cancel();
                }
                startSoon(peer, states.computeIfAbsent(peer, any -> new State()));
              }
            });
  }

  private void startSoon(PeerId peer, State state) {
    state.retry = null;
    host.loop().schedule(GATHERING, () -> start(peer, state));
  }

  private void start(PeerId peer, State state) {
    state.retry = null;
    state.isRequested = false;
    if (isClosed || !isWanted.test(peer)) {
      states.remove(peer);
      return;
    }
    var unused =
        CompletableFuture.completedFuture(peer)
            .thenComposeAsync(task, workers)
            .whenComplete(
                (isDone, failure) -> {
                  if (failure != null) {
                    LOG.atDebug()
                        .addKeyValue("Peer", peer)
                        .addKeyValue("Error", failure.getMessage())
                        .log("Exchanging erasures failed");
                  }
                  host.loop().execute(() -> finish(peer, state, failure == null && isDone));
                });
  }

  private void finish(PeerId peer, State state, boolean isDone) {
    if (state.isRequested) {
      startSoon(peer, state);
    } else if (isDone) {
      states.remove(peer);
    } else {
      Duration pause = BACKOFF_MIN.multipliedBy(1L << Math.min(state.failures++, DOUBLINGS_MAX));
      state.retry = host.loop().schedule(pause, () -> start(peer, state));
    }
  }

  /** Starts no further task. */
  void close() {
    isClosed = true;
  }
}
