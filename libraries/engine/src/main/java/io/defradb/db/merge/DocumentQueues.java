package io.defradb.db.merge;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs work on worker threads, in order for each key and in parallel for different keys. A key is a
 * document or a branchable collection. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures complete the results
final class DocumentQueues {
  private final Executor workers;
  private final int queuedMax;

  /** The waiting tasks of each key that is in use. Guarded by this. */
  private final Map<String, Queue<Task<?>>> waiting = new HashMap<>();

  private int queued;

  private record Task<T>(List<String> keys, Supplier<T> work, CompletableFuture<T> result) {}

  /** Creates queues in which at most {@code queuedMax} items wait or run. */
  DocumentQueues(Executor workers, int queuedMax) {
    this.workers = workers;
    this.queuedMax = queuedMax;
  }

  /** Queues work. The future completes on a worker, or fails with BUSY. */
  <T> CompletableFuture<T> submit(String key, Supplier<T> work) {
    return submitAll(List.of(key), Function.identity(), keys -> List.of(work.get())).getFirst();
  }

  /**
   * Queues items. Those whose keys are free are passed to {@code work} together, the others one by
   * one when it is their turn. {@code work} returns a result for each item that it is given.
   */
  <I, T> List<CompletableFuture<T>> submitAll(
      List<I> items, Function<I, String> keyOf, Function<List<I>, List<T>> work) {
    List<I> free = new ArrayList<>();
    var together = new Task<>(new ArrayList<>(), () -> work.apply(free), new CompletableFuture<>());
    List<CompletableFuture<T>> results = new ArrayList<>();
    synchronized (this) {
      for (I item : items) {
        if (queued >= queuedMax) {
          results.add(
              CompletableFuture.failedFuture(
                  new DefraException(
                      ErrorCode.BUSY, "too many merges are waiting", "Max", queuedMax)));
          continue;
        }
        queued++;
        String key = keyOf.apply(item);
        Queue<Task<?>> earlier = waiting.get(key);
        if (earlier == null) {
          waiting.put(key, new ArrayDeque<>(1));
          results.add(element(together.result, free.size()));
          together.keys.add(key);
          free.add(item);
        } else {
          var alone =
              new Task<>(List.of(key), () -> work.apply(List.of(item)), new CompletableFuture<>());
          earlier.add(alone);
          results.add(element(alone.result, 0));
        }
      }
    }
    if (!free.isEmpty()) {
      start(together);
    }
    return results;
  }

  /** Returns one of several results. Its failure is not wrapped. */
  private static <T> CompletableFuture<T> element(CompletableFuture<List<T>> all, int index) {
    var one = new CompletableFuture<T>();
    all.whenComplete((results, failure) -> {
      if (failure == null) {
        one.complete(results.get(index));
      } else {
        one.completeExceptionally(failure);
      }
    });
    return one;
  }

  /** If the workers reject a task, those behind it fail too, because nothing would start them. */
  private void start(Task<?> task) {
    try {
      workers.execute(() -> run(task));
    } catch (RejectedExecutionException full) {
      List<Task<?>> rejected = new ArrayList<>(List.of(task));
      synchronized (this) {
        task.keys.forEach(key -> rejected.addAll(waiting.remove(key)));
        rejected.forEach(next -> queued -= next.keys.size());
      }
      var busy = new DefraException(ErrorCode.BUSY, "too many merges are waiting", full);
      rejected.forEach(next -> next.result.completeExceptionally(busy));
    }
  }

  private <T> void run(Task<T> task) {
    T result;
    try {
      result = task.work.get();
    } catch (RuntimeException | Error failure) {
      startNext(task);
      task.result.completeExceptionally(failure);
      return;
    }
    startNext(task);
    task.result.complete(result);
  }

  /** Submits the next work of each key as a separate task, so that documents take turns. */
  private void startNext(Task<?> ended) {
    List<Task<?>> next = new ArrayList<>();
    synchronized (this) {
      queued -= ended.keys.size();
      for (String key : ended.keys) {
        Queue<Task<?>> tasks = waiting.get(key);
        if (tasks == null || tasks.isEmpty()) {
          waiting.remove(key);
        } else {
          next.add(tasks.remove());
        }
      }
    }
    next.forEach(this::start);
  }
}
