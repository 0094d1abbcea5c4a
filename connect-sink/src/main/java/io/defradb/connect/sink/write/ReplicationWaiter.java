package io.defradb.connect.sink.write;

import io.defradb.connect.sink.write.IngestClient.PeerProgress;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.retry.Backoff;
import java.time.Duration;
import java.util.List;

/**
 * Blocks the Kafka sink until the configured number of peers have replicated its writes from the
 * DefraDB node.
 */
final class ReplicationWaiter {
  private static final long UNKNOWN = -1;
  private static final Backoff POLLS =
      Backoff.doubling(Duration.ofMillis(5), Duration.ofMillis(200));

  private final IngestClient route;
  private final int peers;
  private final Duration timeout;

  /**
   * @param peers replicators to wait for, 0 = none
   * @param timeout time limit of one call
   */
  ReplicationWaiter(IngestClient route, int peers, Duration timeout) {
    this.route = route;
    this.peers = peers;
    this.timeout = timeout;
  }

  /** Waits for the peers. Throws {@code BUSY} after the time limit. */
  void await() throws InterruptedException {
    if (peers == 0) {
      return;
    }
    long begin = System.nanoTime();
    long wanted = UNKNOWN;
    for (int poll = 0; ; poll++) {
      List<PeerProgress> progress = route.peers();
      if (wanted == UNKNOWN) { // the first response after the batch includes it
        wanted = progress.stream().mapToLong(PeerProgress::newest).max().orElse(UNKNOWN);
      }
      long have = wanted == UNKNOWN ? 0 : count(progress, wanted);
      if (have >= peers) {
        return;
      }
      if (System.nanoTime() - begin > timeout.toNanos()) {
        throw new DefraException(
            ErrorCode.BUSY, "too few peers have stored the batch", "Wanted", peers, "Have", have);
      }
      Thread.sleep(POLLS.step(poll).toMillis());
    }
  }

  private static long count(List<PeerProgress> progress, long wanted) {
    return progress.stream().filter(peer -> peer.hasAllUpTo(wanted)).count();
  }
}
