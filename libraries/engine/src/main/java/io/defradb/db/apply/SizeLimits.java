package io.defradb.db.apply;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Lists the collections that have reached their size limit, or are close to it. Thread-safe. */
public final class SizeLimits {
  private final Map<String, Limit> limits = new ConcurrentHashMap<>();

  /**
   * The state of a collection without room.
   *
   * @param freeing the thread that is freeing space; {@code null} if no space is expected soon
   */
  private record Limit(String cause, @Nullable Thread freeing) {}

  /**
   * Limits the writes to a collection.
   *
   * @param cause the message that rejects them; empty if they are still accepted
   * @param isFreeing whether the caller expects to free space soon, so that writers should wait
   */
  public synchronized void set(String collectionId, String cause, boolean isFreeing) {
    limits.put(collectionId, new Limit(cause, isFreeing ? Thread.currentThread() : null));
    notifyAll();
  }

  public synchronized void clear(String collectionId) {
    if (limits.remove(collectionId) != null) {
      notifyAll();
    }
  }

  /** Returns why the writes to a collection are rejected; empty if they are accepted. */
  public String cause(String collectionId) {
    Limit limit = limits.get(collectionId);
    return limit == null ? "" : limit.cause;
  }

  /** Returns whether a collection is close to its limit, and space is expected soon. */
  public boolean isFreeing(String collectionId) {
    Limit limit = limits.get(collectionId);
    return limit != null && limit.freeing != null;
  }

  /** Throws STORAGE_FULL if the collection is full. */
  public void requireRoom(CollectionVersion collection) {
    awaitRoom(collection, Duration.ZERO);
  }

  /**
   * Waits while another thread frees space in the collection, and returns the rest of the patience.
   * Throws STORAGE_FULL if the collection is full then.
   */
  public Duration awaitRoom(CollectionVersion collection, Duration patience) {
    return limits.containsKey(collection.collectionId()) ? await(collection, patience) : patience;
  }

  private synchronized Duration await(CollectionVersion collection, Duration patience) {
    long left = patience.toNanos();
    Limit limit = limits.get(collection.collectionId());
    try {
      while (left > 0
          && limit != null
          && limit.freeing != null
          && !limit.freeing.equals(Thread.currentThread())) {
        long start = System.nanoTime();
        TimeUnit.NANOSECONDS.timedWait(this, left);
        left -= System.nanoTime() - start;
        limit = limits.get(collection.collectionId());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (limit != null && !limit.cause.isEmpty()) {
      throw new DefraException(
          ErrorCode.STORAGE_FULL, limit.cause, "Collection", collection.name());
    }
    return Duration.ofNanos(Math.max(0, left));
  }
}
