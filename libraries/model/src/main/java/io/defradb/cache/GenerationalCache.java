package io.defradb.cache;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToIntBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A size-bounded in-memory cache that approximates LRU eviction with a young and an old generation
 * of entries. When the young generation is full, it replaces the old one, whose entries are dropped
 * unless they were read again. It holds at most about twice {@code sizeMax}. Reads take no lock.
 * Thread-safe.
 *
 * <p>In a measurement, a cache library added 70 ms to the first query of a process.
 */
public final class GenerationalCache<K, V> {
  private static final int ENTRY_SIZE = 64;

  private final long sizeMax;
  private final ToIntBiFunction<K, V> sizeOf;
  private final AtomicLong size = new AtomicLong();
  private volatile Map<K, V> young = new ConcurrentHashMap<>();
  private volatile Map<K, V> old = new ConcurrentHashMap<>();

  /**
   * Creates a cache.
   *
   * @param sizeMax maximum size of one generation
   * @param sizeOf returns the size of an entry, which must not change; {@value #ENTRY_SIZE} is
   *     added to it for overhead
   */
  public GenerationalCache(long sizeMax, ToIntBiFunction<K, V> sizeOf) {
    this.sizeMax = sizeMax;
    this.sizeOf = sizeOf;
  }

  public @Nullable V get(K key) {
    V value = young.get(key);
    if (value == null) {
      value = old.get(key);
      if (value != null) {
        put(key, value);
      }
    }
    return value;
  }

  public void put(K key, V value) {
    young.put(key, value);
    if (size.addAndGet(sizeOf.applyAsInt(key, value) + (long) ENTRY_SIZE) > sizeMax) {
      turn();
    }
  }

  private synchronized void turn() {
    if (size.get() > sizeMax) {
      old = young;
      young = new ConcurrentHashMap<>();
      size.set(0);
    }
  }
}
