package io.defradb.replication.job.replicator;

import io.defradb.heap.PeerMemory;
import io.defradb.replication.protocol.push.PushLog;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The batches of a replicator whose results are not stored yet, oldest first. The window holds what
 * the peer confirms in about a second: enough to hide the round trip time, and so little that a
 * batch with a higher priority does not wait long. Used by the running step only.
 */
final class PushWindow {
  private static final int SIZE_FIRST = 6;
  private static final int SIZE_MAX = 24;
  private static final int GROWTH = 3;

  /** Limits the bytes of the blocks. Their decoded forms take about as much memory again. */
  private static final long BYTES_MAX = PeerMemory.ofProcess().bufferBytes() / 4;

  private static final Duration FAST = Duration.ofSeconds(1);
  private static final Duration SLOW = Duration.ofSeconds(2);

  private final Queue<Flight> flights = new ArrayDeque<>();
  private @Nullable Flight newest;
  private int size = SIZE_FIRST;
  private long bytes;

  /** A batch that is being delivered. */
  record Flight(
      PushBatch batch,
      BatchDelivery delivery,
      CompletableFuture<BatchDelivery.Result> result,
      long startNanos) {
    private long bytes() {
      return batch.items().stream()
          .flatMap(item -> item.logs().stream())
          .mapToLong(PushLog::blockBytes)
          .sum();
    }
  }

  boolean isEmpty() {
    return flights.isEmpty();
  }

  /**
   * Returns whether the next batch of a backlog may be read. Commits that arrive one by one wait
   * for the previous response instead, and then share a batch. Documents that cease to match a
   * filter must be stored first, because the next selection depends on them.
   */
  boolean isOpen() {
    return newest == null
        || newest.batch.isFull()
            && newest.batch.leaving().isEmpty()
            && flights.size() < size
            && bytes < BYTES_MAX;
  }

  /** Returns the state that will be stored if all batches are delivered. */
  ReplicatorState after(ReplicatorState stored) {
    ReplicatorState state = stored;
    for (Flight flight : flights) {
      state = flight.batch.progress().apply(state);
    }
    return state;
  }

  /** Completes when the newest batch has its result. */
  CompletableFuture<?> ended() {
    return newest == null ? CompletableFuture.completedFuture(null) : newest.result;
  }

  void add(Flight flight) {
    flights.add(flight);
    newest = flight;
    bytes += flight.bytes();
  }

  /** Removes and returns the oldest batch if it has its result, otherwise {@code null}. */
  @Nullable Flight takeEnded(long nowNanos) {
    Flight oldest = flights.peek();
    if (oldest == null || !oldest.result.isDone()) {
      return null;
    }
    flights.remove();
    bytes -= oldest.bytes();
    newest = flights.isEmpty() ? null : newest;
    long elapsedNanos = nowNanos - oldest.startNanos;
    if (elapsedNanos > SLOW.toNanos()) {
      size = Math.max(1, size / 2);
    } else if (elapsedNanos < FAST.toNanos()
        && oldest.batch.isFull()
        && !oldest.batch.items().isEmpty()) {
      size = Math.min(SIZE_MAX, size + GROWTH);
    }
    return oldest;
  }

  /** Gives up all batches after a failure. Their documents are read again. */
  void abandon() {
    if (!flights.isEmpty()) {
      size = 1;
    }
    flights.forEach(flight -> flight.delivery.cancel());
    flights.clear();
    newest = null;
    bytes = 0;
  }
}
