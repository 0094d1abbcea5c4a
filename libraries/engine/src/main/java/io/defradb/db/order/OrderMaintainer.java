package io.defradb.db.order;

import io.defradb.db.Catalog;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.log.LogReader;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds, updates and deletes the orders of a database's indexes. It writes outside of
 * transactions, so it causes no conflicts. Query results do not depend on when it runs. Use one
 * instance per store. Thread-safe.
 */
public final class OrderMaintainer {
  /** The number of calls after which a short tail is stored, too, long before its images expire. */
  private static final int DELAY_CALLS = 60;

  private final Database database;
  private final KeyValueStore store;
  private final OrderLimits limits;
  private final Runnable check;
  private final AtomicLong unusedRun = new AtomicLong();
  private OrderRequests requests = new OrderRequests();
  private @Nullable RunStore runs;
  private long generation;
  private long seq;
  private int delayedCalls;

  private boolean isLogBehind;
  private long sampledSeq;

  /** The number of documents that were removed since the orders were built, by collection. */
  private final Map<Integer, Long> removed = new ConcurrentHashMap<>();

  /** The collections whose removed documents the next update counts. */
  private final Set<Integer> uncounted = ConcurrentHashMap.newKeySet();

  /**
   * Creates a maintainer, without reading the store.
   *
   * @param check runs often during an update, and throws to cancel it
   */
  public OrderMaintainer(
      Database database, KeyValueStore store, OrderLimits limits, Runnable check) {
    this.database = database;
    this.store = store;
    this.limits = limits;
    this.check = check;
  }

  /**
   * Accepts the requests of queries. Only a request creates the order of a key or link.
   *
   * @param wake has {@link #update} called soon
   */
  public synchronized void serve(IndexOrders orders, Runnable wake) {
    requests = orders.requests();
    requests.connect(store, wake);
  }

  /** Updates the orders if enough has changed. Call it periodically, also after it has failed. */
  public synchronized void update() {
    requests.serve(this::update);
  }

  private void update(Set<String> requested) {
    try (Transaction transaction = database.begin(true);
        Snapshot snapshot = store.snapshot()) {
      Catalog catalog = transaction.catalog();
      long now = new LogReader(snapshot).newestSeq();
      if (runs == null
          || isLogBehind
          || !requested.isEmpty()
          || !uncounted.isEmpty()
          || catalog.generation() != generation
          || now - seq >= limits.lagMin()
          || (now != seq && ++delayedCalls >= DELAY_CALLS)) {
        RunStore open = runs == null ? new RunStore(store, unusedRun) : runs;
        runs = null; // a failure leaves pages that the next instance deletes
        update(open, requested, catalog, snapshot, now);
        runs = open;
        generation = catalog.generation();
        seq = now;
        delayedCalls = 0;
      }
    }
  }

  private void update(
      RunStore open, Set<String> requested, Catalog catalog, Snapshot snapshot, long now) {
    Predicate<String> isUsed = id -> requested.contains(id) || open.manifest(id) != null;
    Map<String, OrderDefinition> wanted = OrderDefinition.wanted(catalog, isUsed);
    List<LogOrder> ofLog = LogOrderUpkeep.wanted(catalog, isUsed);
    open.retain(
        Stream.concat(wanted.keySet().stream(), ofLog.stream().map(LogOrder::id))
            .collect(Collectors.toSet()));
    updateDocumentOrders(open, wanted, catalog, snapshot, now);
    try (Transaction transaction = database.begin(true)) {
      var upkeep = new LogOrderUpkeep(open, transaction, limits, check);
      isLogBehind = !upkeep.update(ofLog);
      if (!isLogBehind && now - sampledSeq >= limits.logMin()) {
        sampledSeq = now;
        upkeep.replaceOutdated(ofLog);
      }
    }
  }

  private void updateDocumentOrders(
      RunStore open,
      Map<String, OrderDefinition> wanted,
      Catalog catalog,
      Snapshot snapshot,
      long now) {
    countRemoved(open, wanted.values(), snapshot);
    Map<Long, List<OrderUpdate<OrderDefinition>>> bySeq = new TreeMap<>();
    List<OrderDefinition> missing = new ArrayList<>();
    for (OrderDefinition definition : wanted.values()) {
      Manifest manifest = open.manifest(definition.id());
      if (manifest == null) {
        removed.remove(definition.collection());
        if (definition.hasDeleted() || limits.isSorted(snapshot, definition.collection())) {
          missing.add(definition);
        }
      } else if (manifest.seq() > now
          || isOutdated(definition, manifest)
          || now - manifest.seq() > Math.max(manifest.size(), limits.rebuildLag())) {
        missing.add(definition); // the documents are read faster than the log
      } else if (manifest.seq() < now) {
        bySeq
            .computeIfAbsent(manifest.seq(), _ -> new ArrayList<>())
            .add(new OrderUpdate<>(open, definition, manifest.runs(), check));
      }
    }
    bySeq.forEach((since, updates) -> {
      if (collector(snapshot, updates).addChanges(since, catalog)) {
        updates.forEach(update -> update.publish(now));
      } else {
        updates.forEach(OrderUpdate::discard);
        updates.forEach(update -> missing.add(update.definition()));
      }
    });
    missing.stream()
        .map(definition -> new OrderUpdate<>(open, definition, List.of(), check))
        .collect(Collectors.groupingBy(update -> update.definition().collection()))
        .forEach((collection, updates) -> {
          removed.remove(collection);
          collector(snapshot, updates).addDocuments(collection);
          updates.forEach(update -> update.publish(now));
        });
  }

  /**
   * Counts removed documents. Queries skip their entries until the order is built again. Any thread
   * may call it.
   */
  public void noteRemoved(int collection, long documents) {
    removed.merge(collection, documents, Long::sum);
  }

  /**
   * Has the next update count the removed documents of a collection, because {@link #noteRemoved}
   * does not outlast a restart. Any thread may call it.
   */
  public void countRemoved(int collection) {
    uncounted.add(collection);
  }

  private void countRemoved(
      RunStore open, Collection<OrderDefinition> definitions, Snapshot snapshot) {
    for (int collection : List.copyOf(uncounted)) {
      long entries =
          definitions.stream()
              .filter(definition -> definition.collection() == collection)
              .flatMap(definition -> Stream.ofNullable(open.manifest(definition.id())))
              .mapToLong(Manifest::size)
              .max()
              .orElse(0);
      removed.merge(collection, entries - count(snapshot, collection, entries), Math::max);
      uncounted.remove(collection);
    }
  }

  private boolean isOutdated(OrderDefinition definition, Manifest manifest) {
    return removed.getOrDefault(definition.collection(), 0L)
        > Math.max(limits.lagMin(), manifest.size() / 4);
  }

  /** Removes the values of erased documents from all orders. The log must no longer have them. */
  public synchronized void erase(String collectionId, Set<DocId> docIds) {
    update(); // deletes the orders of former types, and the pages that a failure has left
    RunStore open = Objects.requireNonNull(runs);
    runs = null;
    Catalog catalog = database.read(Transaction::catalog);
    if (catalog.activeById(collectionId).isPresent()) {
      var erasure = new OrderErasure(open, docIds, check);
      Predicate<String> exists = id -> open.manifest(id) != null;
      OrderDefinition.wanted(catalog, exists).values().stream()
          .filter(it -> it.collection() == catalog.shortId(collectionId))
          .forEach(erasure::removeDocuments);
      for (LogOrder order : LogOrderUpkeep.wanted(catalog, exists)) {
        CollectionVersion collection = order.collection();
        if (collection == null || !collection.collectionId().equals(collectionId)) {
          continue;
        }
        if (order.listsDocuments()) {
          erasure.removeDocuments(order);
        } else {
          erasure.removeValues(order);
        }
      }
    }
    runs = open;
  }

  private EntryCollector collector(Snapshot snapshot, List<OrderUpdate<OrderDefinition>> updates) {
    return new EntryCollector(snapshot, updates, limits.bufferBytes(), check);
  }

  /** Counts the documents of a collection, up to {@code max}. */
  private long count(Snapshot snapshot, int collection, long max) {
    long count = 0;
    try (Cursor keys =
        snapshot.cursor(ColumnFamilies.STATE, DocumentKey.range(collection), false)) {
      while (count < max && keys.next()) {
        check.run();
        count++;
      }
    }
    return count;
  }
}
