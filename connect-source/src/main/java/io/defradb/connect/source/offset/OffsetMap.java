package io.defradb.connect.source.offset;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The source offset of a Kafka Connect {@code SourceRecord}, as a lazy map that creates its entries
 * when first read. Every record has an offset, but Connect reads only the last one of a batch.
 * Unmodifiable and safe for use by many threads.
 */
final class OffsetMap extends AbstractMap<String, Object> {
  private final Supplier<Map<String, Object>> maker;

  /** Two threads may create the entries at the same time, from the same values. */
  private volatile @Nullable Set<Map.Entry<String, Object>> entries;

  OffsetMap(Supplier<Map<String, Object>> maker) {
    this.maker = maker;
  }

  @Override
  public Set<Map.Entry<String, Object>> entrySet() {
    Set<Map.Entry<String, Object>> made = entries;
    if (made == null) {
      made = Collections.unmodifiableMap(maker.get()).entrySet();
      entries = made;
    }
    return made;
  }
}
