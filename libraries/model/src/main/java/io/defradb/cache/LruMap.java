package io.defradb.cache;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A map for use as a bounded LRU cache, which evicts the least recently used entry when it holds
 * more than {@code entriesMax}. For one thread at a time, because reads change the order, too.
 */
public final class LruMap<K, V> extends LinkedHashMap<K, V> {
  private static final long serialVersionUID = 1L;

  private final int entriesMax;

  public LruMap(int entriesMax) {
    super(16, 0.75f, true);
    this.entriesMax = entriesMax;
  }

  @Override
  protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
    return size() > entriesMax;
  }
}
