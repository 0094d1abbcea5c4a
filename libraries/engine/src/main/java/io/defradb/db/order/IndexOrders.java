package io.defradb.db.order;

import io.defradb.db.Catalog;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.overlay.Overlay;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.Snapshot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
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
  private final OrderRequests requests = new OrderRequests();
  private final PageCache pageCache =
      new PageCache(Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 32));

  /** No snapshot with a later log entry has a document that was removed without a log entry. */
  private volatile long removalSeq = -1;

  public IndexOrders(OrderLimits limits) {
    this.limits = limits;
  }

  public OrderLimits limits() {
    return limits;
  }

  OrderRequests requests() {
    return requests;
  }

  /**
   * Runs the commit of a removal of documents. Calls must not overlap.
   *
   * @param lastSeq returns the newest entry of the log
   */
  public void duringRemoval(Runnable commit, LongSupplier lastSeq) {
    removalSeq = Long.MAX_VALUE;
    try {
      commit.run();
    } finally {
      removalSeq = lastSeq.getAsLong();
    }
  }

  /**
   * Opens an order, and requests it if it is missing or far behind the documents.
   *
   * @param held receives the bytes of entries that are collected in memory
   */
  public Optional<OpenOrder> open(
      Overlay overlay,
      Catalog catalog,
      CollectionVersion collection,
      List<Integer> fields,
      LongConsumer held) {
    var definition = new OrderDefinition(catalog, collection, fields);
    Snapshot pages = overlay.snapshot();
    Manifest manifest = manifest(pages, definition);
    if (overlay.spilled() != null
        || (manifest == null && !limits.isSorted(pages, definition.collection()))) {
      return Optional.empty();
    }
    long now = new LogReader(pages).newestSeq();
    Tail tail =
        manifest == null ? null : committed(overlay, catalog, definition, manifest, now, held);
    if (manifest == null || tail == null) {
      // Later runs also serve this snapshot, with its own values of the documents that changed
      // since.
      pages = requests.request(definition.id(), overlay);
      manifest = pages == null ? null : manifest(pages, definition);
      if (pages == null || manifest == null || manifest.seq() < now || removalSeq >= now) {
        return Optional.empty();
      }
      tail = extended(Tail.empty(now), new LogReader(pages), overlay, catalog, definition, held);
    }
    tail = tail == null ? null : withOwnWrites(tail, overlay, definition, held);
    return Optional.ofNullable(tail == null ? null : lists(pages, manifest, tail, overlay::check))
        .map(lists -> new OpenOrder(definition, lists));
  }

  /**
   * Opens an order for a read-only transaction that must not wait. Requests it if it is missing.
   */
  @Nullable List<SortedEntries> openNow(
      Overlay overlay, Catalog catalog, OrderDefinition definition, long now) {
    Manifest manifest = requested(overlay.snapshot(), definition);
    Tail tail =
        manifest == null
            ? null
            : committed(overlay, catalog, definition, manifest, now, bytes -> {});
    return manifest == null || tail == null
        ? null
        : lists(overlay.snapshot(), manifest, tail, overlay::check);
  }

  /** Returns the manifest of an order, or requests the order and returns {@code null}. */
  @Nullable Manifest requested(Snapshot snapshot, Order order) {
    Manifest manifest = manifest(snapshot, order);
    if (manifest == null) {
      requests.add(order.id());
    }
    return manifest;
  }

  /** Returns a reader for each run, in a list that the caller may extend. */
  List<SortedEntries> runs(Manifest manifest, Snapshot pages, Runnable check) {
    List<SortedEntries> lists = new ArrayList<>();
    manifest.runs().forEach(run -> lists.add(new RunReader(pages, run, pageCache, check)));
    return lists;
  }

  /** Returns the runs and the tail, or {@code null} if a document has no position in them. */
  private @Nullable List<SortedEntries> lists(
      Snapshot pages, Manifest manifest, Tail tail, Runnable check) {
    if (tail.hasUnsortable() || manifest.runs().stream().anyMatch(Run::hasUnsortable)) {
      return null;
    }
    List<SortedEntries> lists = runs(manifest, pages, check);
    lists.add(tail);
    return lists;
  }

  private static @Nullable Manifest manifest(Snapshot snapshot, Order definition) {
    return Manifest.decode(snapshot.get(ColumnFamilies.LOCAL, OrderKeys.manifest(definition.id())));
  }

  private @Nullable Tail committed(
      Overlay overlay,
      Catalog catalog,
      OrderDefinition definition,
      Manifest manifest,
      long now,
      LongConsumer held) {
    Tail known = cached(definition.id(), manifest.seq(), now);
    if (known.seq() == now) {
      return known;
    }
    if (known.seq() > now || now - known.seq() > limits.tailLag(manifest.size())) {
      return null;
    }
    Tail tail =
        extended(known, new LogReader(overlay.snapshot()), overlay, catalog, definition, held);
    if (tail != null) {
      cache(definition.id(), tail);
    }
    return tail;
  }

  /**
   * Adds the snapshot's entries of the documents that a log names later; {@code null} if they are
   * too many.
   */
  private @Nullable Tail extended(
      Tail known,
      LogReader log,
      Overlay overlay,
      Catalog catalog,
      OrderDefinition definition,
      LongConsumer held) {
    var builder = new Tail.Builder(known, held);
    long seq = known.seq();
    byte[] previous = Entries.EMPTY;
    try (LogReader.Entries entries = log.after(seq)) {
      for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
        overlay.check();
        seq = entry.seq();
        byte[] key = definition.changedKey(entry, catalog);
        if (key != null && !Arrays.equals(key, previous)) {
          previous = key;
          if (builder.add(definition.entry(key, overlay.snapshot().get(ColumnFamilies.STATE, key)))
              > limits.bufferBytes()) {
            return null;
          }
        }
      }
    }
    return builder.build(seq);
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
