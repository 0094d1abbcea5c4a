package io.defradb.embedded;

import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.db.account.UnseenConflicts;
import io.defradb.db.account.UnseenConflicts.Pair;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.log.Conflict;
import io.defradb.document.DocId;
import io.defradb.document.ValueCbor;
import io.defradb.document.ValueConverter;
import io.defradb.objects.spi.ChangeReader;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the conflicts of a collection: first those that the application has not seen, and then new
 * conflicts from the feed.
 */
final class EmbeddedConflicts implements ChangeReader {
  /** Further documents stay in the status until the next listener is registered. */
  private static final int BACKLOG_MAX = 100_000;

  private final EmbeddedDatabase database;
  private final String collection;
  private final EmbeddedChanges feed;
  private final Deque<Map.Entry<DocId, List<Pair>>> backlog = new ArrayDeque<>();
  private final Queue<CountDownLatch> waiters = new ConcurrentLinkedQueue<>();

  EmbeddedConflicts(EmbeddedDatabase database, String collection, EmbeddedChanges feed) {
    this.database = database;
    this.collection = collection;
    this.feed = feed;
    withStored(
        true,
        (unseen, id) ->
            unseen
                .documents(id, BACKLOG_MAX)
                .forEach(docId -> backlog.add(Map.entry(docId, unseen.of(id, docId)))));
  }

  private void withStored(boolean isReadOnly, BiConsumer<UnseenConflicts, Integer> work) {
    database.runAlone(
        isReadOnly,
        transaction -> {
          Catalog catalog = transaction.catalog();
          catalog
              .activeByName(collection)
              .ifPresent(it ->
                  work.accept(
                      new UnseenConflicts(transaction.local()),
                      catalog.shortId(it.collectionId())));
          return true;
        });
  }

  String collection() {
    return collection;
  }

  @Override
  public List<?> next() throws InterruptedException {
    if (backlog.isEmpty()) {
      List<CountDownLatch> earlier = List.copyOf(waiters);
      return feed.next(() -> earlier.forEach(CountDownLatch::countDown));
    }
    List<?> entries =
        database.runAlone(
            true,
            transaction ->
                entries(transaction, backlog.element().getKey(), backlog.element().getValue()));
    backlog.remove();
    return entries;
  }

  /** Returns the conflicts of each merge in the form of the feed, unless retention has cut them. */
  private List<?> entries(Transaction transaction, DocId docId, List<Pair> pairs) {
    CollectionVersion version = transaction.catalog().requireByName(collection);
    Map<Long, List<Object>> byMerge = new TreeMap<>();
    for (Pair pair : pairs) {
      transaction
          .commits()
          .entry(pair.received())
          .ifPresent(entry ->
              entry.conflicts().stream()
                  .filter(it ->
                      it.other().equals(pair.own())
                          && version.indexOf(it.field()) >= 0
                          && !version.isSecret(it.field()))
                  .forEach(it ->
                      byMerge
                          .computeIfAbsent(entry.txnId(), _ -> new ArrayList<>())
                          .add(toJson(version, pair, it))));
    }
    return byMerge.values().stream()
        .map(conflicts -> Map.of("docID", docId.text(), "conflicts", conflicts))
        .toList();
  }

  private static Object toJson(CollectionVersion version, Pair pair, Conflict conflict) {
    Map<String, @Nullable Object> lost = new HashMap<>();
    lost.put("cid", (conflict.isWon() ? pair.own() : pair.received()).toString());
    lost.put(
        "value",
        ValueConverter.input(
            ValueCbor.decode(
                StoredFields.kind(version.field(conflict.field()).orElseThrow()),
                conflict.lost())));
    return Map.of(
        "field",
        conflict.field(),
        "kept",
        Map.of("cid", (conflict.isWon() ? pair.received() : pair.own()).toString()),
        "lost",
        lost);
  }

  @Override
  public void acknowledge(Map<?, ?> entry) {
    Set<List<String>> seen = new HashSet<>();
    for (Object next : (List<?>) Objects.requireNonNull(entry.get("conflicts"))) {
      if (next instanceof Map<?, ?> conflict
          && conflict.get("kept") instanceof Map<?, ?> kept
          && conflict.get("lost") instanceof Map<?, ?> lost) {
        seen.add(sorted(kept.get("cid"), lost.get("cid")));
      }
    }
    withStored(
        false,
        (unseen, id) ->
            unseen.remove(
                id,
                new DocId(String.valueOf(entry.get("docID"))),
                pair -> seen.contains(sorted(pair.received(), pair.own()))));
  }

  private static List<String> sorted(@Nullable Object one, @Nullable Object other) {
    return Stream.of(String.valueOf(one), String.valueOf(other)).sorted().toList();
  }

  /**
   * Waits until the reader has handled all conflicts so far, and returns false after the timeout.
   */
  boolean awaitHandled(Duration timeout) throws InterruptedException {
    var handled = new CountDownLatch(1);
    waiters.add(handled);
    try {
      feed.wake();
      return isClosed()
          || handled.await(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
    } finally {
      waiters.remove(handled);
    }
  }

  @Override
  public boolean isClosed() {
    return feed.isClosed();
  }

  @Override
  public void close() {
    feed.close();
    database.services().resolvers().remove(this);
    waiters.forEach(CountDownLatch::countDown);
  }
}
