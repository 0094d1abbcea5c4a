package io.defradb.db.order;

import io.defradb.db.Catalog;
import io.defradb.db.RangeReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.ValueRange;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.overlay.Overlay;
import io.defradb.document.DocId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens the orders of indexes for transactions. A transaction sees the runs of its snapshot, the
 * documents that the log has changed since, and its own writes. Transactions share the tails of the
 * log in a bounded cache. Thread-safe.
 */
public final class IndexOrders {
  private static final int TAILS_MAX = 64;

  private final OrderLimits limits;
  private final Map<String, Tail> tails = new LinkedHashMap<>(16, 0.75f, true);

  public IndexOrders(OrderLimits limits) {
    this.limits = limits;
  }

  /**
   * Returns a reader, or {@code null} if the order is missing or too far behind the documents.
   *
   * @param held receives the bytes of entries that are collected in memory
   * @param documents looks up an active document that the caller may read
   */
  public @Nullable RangeReader reader(
      Overlay overlay,
      Catalog catalog,
      ValueRange range,
      LongConsumer held,
      Function<DocId, Optional<StoredDocument>> documents) {
    var definition = new OrderDefinition(catalog, range.collection(), range.fields());
    Manifest manifest =
        Manifest.decode(
            overlay.snapshot().get(ColumnFamilies.LOCAL, OrderKeys.manifest(definition.id())));
    if (manifest == null || overlay.spilled() != null) {
      return null;
    }
    List<SortedEntries> lists = new ArrayList<>();
    for (Run run : manifest.runs()) {
      if (run.hasUnsortable()) {
        return null;
      }
      lists.add(new RunReader(overlay.snapshot(), run, overlay::check));
    }
    Tail committed = committed(overlay, catalog, definition, manifest, held);
    Tail tail = committed == null ? null : withOwnWrites(committed, overlay, definition, held);
    if (tail == null || tail.hasUnsortable()) {
      return null;
    }
    lists.add(tail);
    return new IndexRangeReader(definition, lists, range, documents, limits.passSize(), held);
  }

  private @Nullable Tail committed(
      Overlay overlay,
      Catalog catalog,
      OrderDefinition definition,
      Manifest manifest,
      LongConsumer held) {
    var log = new LogReader(overlay.snapshot());
    long now = log.newestSeq();
    Tail known = cached(definition.id(), manifest.seq(), now);
    if (known.seq() == now) {
      return known;
    }
    if (known.seq() > now || now - known.seq() > Math.max(manifest.size(), limits.lagMin())) {
      return null;
    }
    var builder = new Tail.Builder(known, held);
    try (LogReader.Entries entries = log.after(known.seq())) {
      for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
        overlay.check();
        byte[] key = definition.changedKey(entry, catalog);
        byte[] current =
            key == null
                ? null
                : definition.entry(key, overlay.snapshot().get(ColumnFamilies.STATE, key));
        if (builder.add(current) > limits.bufferBytes()) {
          return null;
        }
      }
    }
    Tail tail = builder.build(now);
    cache(definition.id(), tail);
    return tail;
  }

  private @Nullable Tail withOwnWrites(
      Tail tail, Overlay overlay, OrderDefinition definition, LongConsumer held) {
    SortedMap<byte[], Overlay.Change> writes = overlay.writes().get(ColumnFamilies.STATE);
    if (writes == null) {
      return tail;
    }
    var builder = new Tail.Builder(tail, held);
    int collection = definition.collection();
    for (var write :
        writes
            .subMap(DocumentKey.prefix(collection), DocumentKey.prefix(collection + 1))
            .entrySet()) {
      if (builder.add(definition.entry(write.getKey(), write.getValue().value()))
          > limits.bufferBytes()) {
        return null;
      }
    }
    return builder.build(tail.seq());
  }

  /** Returns a tail to continue. A later tail can lack the values that this snapshot has. */
  private synchronized Tail cached(String orderId, long since, long now) {
    Tail tail = tails.get(orderId);
    return tail != null && tail.since() == since && tail.seq() <= now ? tail : Tail.empty(since);
  }

  private synchronized void cache(String orderId, Tail tail) {
    tails.merge(orderId, tail, (old, given) -> old.seq() > given.seq() ? old : given);
    long bytes = 0;
    for (Tail cached : tails.values()) {
      bytes += cached.bytes();
    }
    Iterator<Tail> oldest = tails.values().iterator();
    while (bytes > 2L * limits.bufferBytes() || tails.size() > TAILS_MAX) {
      bytes -= oldest.next().bytes();
      oldest.remove();
    }
  }
}
