package io.defradb.http;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The admitted HTTP requests and open streams, for administrators. Safe for use by many threads.
 */
public final class RunningRequests {
  private final AtomicLong lastId = new AtomicLong();
  private final Map<Long, Running> running = new ConcurrentHashMap<>();

  /**
   * A request. Requests are bounded by the number of connections.
   *
   * @param user empty = anonymous
   * @param startNanos the {@link System#nanoTime} of its arrival
   * @param cancel makes it fail at its next read; it does not block
   * @param end completes with whether the cancellation has stopped it
   */
  public record Running(
      long id,
      RequestSummary request,
      String user,
      long startNanos,
      Runnable cancel,
      CompletableFuture<Boolean> end) {}

  /** Lists a request until {@link #remove}. */
  public Running add(RequestSummary request, String user, long startNanos, Runnable cancel) {
    var added =
        new Running(
            lastId.incrementAndGet(), request, user, startNanos, cancel, new CompletableFuture<>());
    running.put(added.id(), added);
    return added;
  }

  public void remove(Running request, boolean wasCancelled) {
    running.remove(request.id());
    request.end().complete(wasCancelled);
  }

  /** Returns the requests, the oldest first. */
  public List<Running> list() {
    return running.values().stream().sorted(Comparator.comparingLong(Running::id)).toList();
  }

  public @Nullable Running find(long id) {
    return running.get(id);
  }
}
