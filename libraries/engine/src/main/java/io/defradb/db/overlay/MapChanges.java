package io.defradb.db.overlay;

import io.defradb.db.overlay.Overlay.Change;
import io.defradb.storage.SortedChanges;
import java.util.Iterator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Iterates in key order over a copy of a transaction's buffered key-value puts and deletes, to
 * write them in bulk or merge them into a scan.
 */
public final class MapChanges implements SortedChanges {
  private final Iterator<Map.Entry<byte[], Change>> entries;
  private Map.@Nullable Entry<byte[], Change> current;

  public MapChanges(SortedMap<byte[], Change> changes) {
    this.entries = new TreeMap<>(changes).entrySet().iterator();
  }

  @Override
  public boolean next() {
    current = entries.hasNext() ? entries.next() : null;
    return current != null;
  }

  @Override
  public byte[] key() {
    return current().getKey();
  }

  @Override
  public byte @Nullable [] value() {
    return current().getValue().value();
  }

  private Map.Entry<byte[], Change> current() {
    Map.Entry<byte[], Change> known = current;
    if (known == null) {
      throw new IllegalStateException("next was not called or was false");
    }
    return known;
  }

  @Override
  public void close() {}
}
