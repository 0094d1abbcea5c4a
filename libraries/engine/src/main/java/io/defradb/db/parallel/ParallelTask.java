package io.defradb.db.parallel;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Splits independent work items, such as signing the blocks of a write, between the calling thread
 * and helper threads. Each thread takes the next free item. The owner waits for items in progress,
 * but never for a helper that has not started.
 */
public final class ParallelTask<T> implements Runnable {
  private final int size;
  private final IntFunction<T> maker;
  private final AtomicInteger next = new AtomicInteger();
  private final AtomicReferenceArray<@Nullable T> made;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final CountDownLatch left;

  /**
   * Creates the task.
   *
   * @param maker creates the item with an index from 0; called on several threads
   */
  public ParallelTask(int size, IntFunction<T> maker) {
    this.size = size;
    this.maker = maker;
    this.made = new AtomicReferenceArray<>(size);
    this.left = new CountDownLatch(size);
  }

  /** Creates items until none is free. Exceptions are thrown by {@link #finish}. */
  @Override
  public void run() {
    for (int i = next.getAndIncrement(); i < size; i = next.getAndIncrement()) {
      try {
        made.set(i, maker.apply(i));
      } catch (RuntimeException | Error e) {
        failure.set(e);
      } finally {
        left.countDown();
      }
    }
  }

  public boolean isDone() {
    return left.getCount() == 0;
  }

  /** Skips the items that no thread has begun, and waits for the items in progress. */
  public void cancel() {
    while (next.getAndIncrement() < size) {
      left.countDown();
    }
    awaitOthers();
  }

  /** Returns all items in order. Throws the exception of an item that failed. */
  public List<T> finish() {
    run();
    awaitOthers();
    Throwable failed = failure.get();
    if (failed instanceof Error error) {
      throw error;
    }
    if (failed instanceof RuntimeException exception) {
      throw exception;
    }
    List<T> items = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      items.add(Objects.requireNonNull(made.get(i)));
    }
    return items;
  }

  /** Waits for items in progress. An interrupt takes effect afterwards. */
  private void awaitOthers() {
    boolean isInterrupted = false;
    while (left.getCount() > 0) {
      try {
        left.await();
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
