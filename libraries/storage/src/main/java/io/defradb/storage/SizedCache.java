package io.defradb.storage;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Keeps the values that were used last, up to a total size. Thread-safe. */
public class SizedCache<K, V> {
  private final long bytesMax;
  private final ToLongFunction<V> size;
  private final Map<K, V> values = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;

  public SizedCache(long bytesMax, ToLongFunction<V> size) {
    this.bytesMax = bytesMax;
    this.size = size;
  }

  public synchronized @Nullable V get(K key) {
    return values.get(key);
  }

  /** Adds a value, unless its key has one. */
  public synchronized void put(K key, V value) {
    if (values.putIfAbsent(key, value) == null) {
      bytes += size.applyAsLong(value);
    }
    for (Iterator<V> oldest = values.values().iterator(); bytes > bytesMax; oldest.remove()) {
      bytes -= size.applyAsLong(oldest.next());
    }
  }
}
