package io.defradb.db.order;

import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.storage.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Extends the {@link LogOrder}s that are in use, in steps of bounded length. When most entries of
 * an order refer to removed data, a successor is built beside it, and replaces it once it has
 * caught up.
 */
final class LogOrderUpkeep {
  private static final String SUCCESSOR = "next ";
  private static final int SAMPLES = 32;

  private final RunStore runs;
  private final Transaction transaction;
  private final OrderLimits limits;
  private final Runnable check;

  LogOrderUpkeep(RunStore runs, Transaction transaction, OrderLimits limits, Runnable check) {
    this.runs = runs;
    this.transaction = transaction;
    this.limits = limits;
    this.check = check;
  }

  /**
   * Returns the orders in use, each followed by its successor if it has one. An {@link
   * OrderErasure} needs the order by DocID beside any other order.
   */
  static List<LogOrder> wanted(Catalog catalog, Predicate<String> isUsed) {
    List<LogOrder> all = LogOrder.all(catalog);
    boolean isAnyUsed = all.stream().anyMatch(it -> isUsed.test(it.id()));
    return all.stream()
        .flatMap(it -> Stream.of(it, successor(it)))
        .filter(it -> isUsed.test(it.id()) || (isAnyUsed && it.equals(LogOrder.ORIGINS)))
        .toList();
  }

  private static LogOrder successor(LogOrder order) {
    return new LogOrder(SUCCESSOR + order.id(), order.collection(), order.field());
  }

  /** Takes one step, and returns whether all orders have reached the end of the log. */
  boolean update(List<LogOrder> orders) {
    long now = transaction.log().newestSeq();
    Map<Long, List<OrderUpdate<LogOrder>>> bySeq = new TreeMap<>();
    for (LogOrder order : orders) {
      Manifest manifest = runs.manifest(order.id());
      if (manifest == null || manifest.seq() > now) {
        manifest = Manifest.EMPTY;
      }
      if (manifest.seq() < now) {
        bySeq
            .computeIfAbsent(manifest.seq(), _ -> new ArrayList<>())
            .add(new OrderUpdate<>(runs, order, manifest.runs(), check));
      }
    }
    boolean isCurrent = true;
    for (var updates : bySeq.entrySet()) {
      long end = extend(updates.getValue(), updates.getKey());
      isCurrent &= end == now;
      for (OrderUpdate<LogOrder> update : updates.getValue()) {
        update.publish(end);
      }
    }
    for (LogOrder order : orders) {
      if (isCurrent && order.id().startsWith(SUCCESSOR)) {
        runs.rename(order.id(), order.id().substring(SUCCESSOR.length()));
      }
    }
    return isCurrent;
  }

  private long extend(List<OrderUpdate<LogOrder>> updates, long since) {
    LogReader log = transaction.log();
    var tags = new EntryTags(transaction, log);
    long[] bytes = {0};
    LogEntry previous = null;
    try (LogReader.Entries entries = log.after(since)) {
      for (long count = 0; count < limits.rebuildLag(); count++) {
        LogEntry entry = entries.next();
        if (entry == null) {
          break;
        }
        check.run();
        for (OrderUpdate<LogOrder> update : updates) {
          tags.forEach(
              update.definition(),
              entry,
              EntryTags.isCreation(previous, entry),
              tag -> bytes[0] += update.add(update.definition().entry(tag, entry)));
        }
        if (bytes[0] > limits.bufferBytes()) {
          updates.forEach(OrderUpdate::flush);
          bytes[0] = 0;
        }
        previous = entry;
      }
    }
    return previous == null ? since : previous.seq();
  }

  /** Begins a successor for each order whose oldest run mostly refers to removed data. */
  void replaceOutdated(List<LogOrder> orders) {
    for (LogOrder order : orders) {
      Manifest manifest = runs.manifest(order.id());
      if (manifest != null
          && !manifest.runs().isEmpty()
          && !order.id().startsWith(SUCCESSOR)
          && runs.manifest(successor(order).id()) == null
          && isOutdated(order, manifest.runs().getFirst())) {
        runs.publish(successor(order).id(), Manifest.EMPTY);
      }
    }
  }

  private boolean isOutdated(LogOrder order, Run run) {
    try (Snapshot snapshot = runs.snapshot()) {
      var entries = new RunReader(snapshot, run, PageCache.NONE, check);
      return new Random(run.id())
              .longs(SAMPLES, 0, run.size())
              .filter(i -> !exists(order, entries.get(i)))
              .count()
          > SAMPLES / 2;
    }
  }

  private boolean exists(LogOrder order, byte[] entry) {
    if (order.listsDocuments()) {
      return transaction.commits().collectionOf(DocumentKey.docId(Entries.uuid(entry))).isPresent();
    }
    long first = LogOrder.bucket(entry);
    return transaction
        .log()
        .next(Math.max(0, first - 1))
        .filter(it -> it.seq() < first + LogOrder.BUCKET)
        .isPresent();
  }
}
