package io.defradb.heap;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the heap memory that all requests of a node use together. Each request takes its memory
 * through a {@link HeapShare}. Thread-safe.
 */
public final class HeapBudget {
  /**
   * Requests that need at most this fraction (1/16) are small: they do not wait behind larger ones.
   */
  private static final int SMALL_SHARE = 16;

  /**
   * Fraction (1/2) that must remain free when a large request begins, so that running ones can
   * continue.
   */
  private static final int RESERVED_SHARE = 2;

  /**
   * Fraction (1/8) that must remain free when a small request begins. It is smaller, so that a few
   * large requests do not block small ones.
   */
  private static final int RESERVED_FROM_SMALL_SHARE = 8;

  /**
   * A request that needs nearly all memory begins when running ones use at most this fraction
   * (1/32).
   */
  private static final int IDLE_SHARE = 32;

  /** Waiting requests may use at most this fraction (1/4), because it is not available for work. */
  private static final int WAITING_SHARE = 4;

  private final long bytesMax;
  private final AtomicLong taken = new AtomicLong();
  private final AtomicLong atWork = new AtomicLong();

  private final ScopedValue<HeapShare> running = ScopedValue.newInstance();

  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private volatile boolean isAwaited;

  /** A request that waits until enough memory is free. */
  private record Waiting(
      HeapShare share, long bytes, Runnable start, Runnable refuse, long sinceNanos) {}

  public HeapBudget(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  public long bytesMax() {
    return bytesMax;
  }

  public long taken() {
    return taken.get();
  }

  /** Takes bytes. Returns false, and takes nothing, if not enough are free. */
  public boolean tryTake(long bytes) {
    long before = taken.get();
    while (before + bytes <= bytesMax) {
      if (taken.compareAndSet(before, before + bytes)) {
        return true;
      }
      before = taken.get();
    }
    return false;
  }

  /**
   * Takes bytes for a request that is about to begin. Returns false, and takes nothing, if too
   * little would remain for others. A request that needs nearly all memory begins when no other is
   * running. Requests that are still being received, waiting or sending their response do not delay
   * it, because they need no more than they have.
   */
  boolean tryBegin(long bytes) {
    long reserved = bytesMax / (isSmall(bytes) ? RESERVED_FROM_SMALL_SHARE : RESERVED_SHARE);
    long before = taken.get();
    while (before + bytes <= bytesMax - reserved
        || before + bytes <= bytesMax && atWork.get() <= bytesMax / IDLE_SHARE) {
      if (taken.compareAndSet(before, before + bytes)) {
        return true;
      }
      before = taken.get();
    }
    return false;
  }

  private boolean isSmall(long bytes) {
    return bytes <= bytesMax / SMALL_SHARE;
  }

  /** Takes bytes that are already in use, even if this exceeds the limit. */
  void take(long bytes) {
    taken.addAndGet(bytes);
  }

  /** Changes how many of the taken bytes belong to running requests. */
  void changeWork(long bytes) {
    atWork.addAndGet(bytes);
  }

  public void release(long bytes) {
    taken.addAndGet(-bytes);
    if (isAwaited) {
      startWaiting();
    }
  }

  /**
   * Reserves {@code bytes} for a request and runs {@code start}: immediately, or later on the
   * thread that releases the missing bytes.
   *
   * @param refuse runs instead if waiting requests use too much memory, or when {@link #refuseLate}
   *     rejects the request
   */
  public void startWith(HeapShare share, long bytes, Runnable start, Runnable refuse) {
    Runnable now;
    synchronized (waiting) {
      isAwaited = true; // before checking what is free, so that no release is missed
      boolean isFirst = waiting.isEmpty() || isSmall(bytes);
      Runnable next = start;
      if (!isFirst || !share.expect(bytes)) {
        if (waitingBytes + share.taken() <= bytesMax / WAITING_SHARE) {
          waiting.add(new Waiting(share, bytes, start, refuse, System.nanoTime()));
          waitingBytes += share.taken();
          return;
        }
        next = refuse;
      }
      isAwaited = !waiting.isEmpty();
      now = next;
    }
    now.run();
  }

  /** Rejects requests that have waited longer than {@code waitMax}. */
  public void refuseLate(Duration waitMax) {
    List<Runnable> refused = new ArrayList<>();
    synchronized (waiting) {
      for (Waiting next = waiting.peek();
          next != null && System.nanoTime() - next.sinceNanos > waitMax.toNanos();
          next = waiting.peek()) {
        refused.add(next.refuse);
        waitingBytes -= next.share.taken();
        waiting.remove();
      }
    }
    refused.forEach(Runnable::run);
    startWaiting(); // the next ones may need less
  }

  /**
   * Starts waiting requests in order. If a large one must continue to wait, small ones behind it
   * may start.
   */
  private void startWaiting() {
    List<Runnable> starting = new ArrayList<>();
    synchronized (waiting) {
      boolean isLargeTried = false;
      for (Iterator<Waiting> all = waiting.iterator(); all.hasNext(); ) {
        Waiting next = all.next();
        boolean isSmall = isSmall(next.bytes);
        if (isLargeTried && !isSmall) {
          continue;
        }
        long held = next.share.taken();
        if (next.share.expect(next.bytes)) {
          starting.add(next.start);
          waitingBytes -= held;
          all.remove();
        } else if (isSmall) {
          break;
        } else {
          isLargeTried = true;
        }
      }
      isAwaited = !waiting.isEmpty();
    }
    starting.forEach(Runnable::run);
  }

  /**
   * Returns the share of the request that runs on this thread, or {@code null} outside of requests.
   */
  public @Nullable HeapShare running() {
    return running.isBound() ? running.get() : null;
  }

  /** Runs a part of a request. Memory taken on this thread counts for {@code share}. */
  public <T> T run(HeapShare share, Supplier<T> work) {
    return ScopedValue.where(running, share).call(work::get);
  }
}
