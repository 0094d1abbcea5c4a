package io.defradb.replication.sync;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One call of {@code awaitSynced}. For each link it waits for the pushes, and then for a round of
 * pulls, which also shows whether the peer has lost pushes.
 */
final class SyncWait {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final PeerLinks links;
  private final StatusReader status;
  private final Signal changes;
  private final long lastSeq;
  private final Map<PeerLink, Long> rounds = new HashMap<>();

  SyncWait(PeerLinks links, StatusReader status, Signal changes) {
    this.links = links;
    this.status = status;
    this.changes = changes;
    this.lastSeq = status.lastSeq();
  }

  void await(Duration timeout) throws InterruptedException {
    long start = System.nanoTime();
    links.update();
    links.all().stream()
        .filter(link -> !link.state.report().problems().isEmpty())
        .forEach(link -> link.state.requestRound());
    while (true) {
      long count = changes.count();
      List<PeerLink> all = links.all();
      if (!all.isEmpty() && all.stream().allMatch(this::advance)) {
        return;
      }
      if (timeout.minusNanos(System.nanoTime() - start).isNegative()) {
        throw SyncDriver.timedOut(status.read());
      }
      changes.await(() -> changes.count() != count, POLL_INTERVAL);
    }
  }

  /**
   * Requests the link's round once its pushes are acknowledged, and returns whether it is synced.
   */
  private boolean advance(PeerLink link) {
    Long round = rounds.get(link);
    boolean isPulled =
        round != null && link.state.isCompleted(round) && link.state.report().problems().isEmpty();
    if (!status.isPushed(link, lastSeq)) {
      return false;
    }
    if (round == null) {
      rounds.put(link, link.state.requestRound());
    }
    return isPulled;
  }
}
