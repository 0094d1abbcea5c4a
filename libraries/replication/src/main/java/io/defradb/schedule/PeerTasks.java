package io.defradb.schedule;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.retry.Backoff;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** Has a {@link Task} of one job for each peer, as long as it has work. Thread-safe. */
public final class PeerTasks {
  /** Requests within this time share a run. */
  private static final Duration DELAY = Duration.ofMillis(20);

  private final Function<PeerId, Task> factory;
  private final Map<PeerId, Task> tasks = new HashMap<>();

  /** Creates no task yet. Runs and retries for a peer end when {@code isWanted} is false. */
  public PeerTasks(
      Scheduler scheduler,
      String name,
      Backoff backoff,
      Predicate<PeerId> isWanted,
      Function<PeerId, CompletionStage<Outcome>> job) {
    this.factory =
        peer ->
            new Task(
                scheduler,
                scheduler,
                backoff,
                () -> isWanted.test(peer) ? job.apply(peer) : Outcome.DONE.now(),
                outcome -> {
                  removeIfIdle(peer);
                  scheduler.report(name, peer, outcome);
                });
  }

  /** Requests a run for a peer, even during a backoff. */
  public synchronized void request(PeerId peer) {
    tasks.computeIfAbsent(peer, factory).requestUrgently(DELAY);
  }

  private synchronized void removeIfIdle(PeerId peer) {
    tasks.computeIfPresent(peer, (same, task) -> task.isIdle() ? null : task);
  }
}
