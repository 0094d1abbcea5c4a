package io.defradb.objects.collection;

import io.defradb.error.DefraException;
import io.defradb.objects.spi.Row;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs a query again after changes of its collection, and delivers the results that differ. */
final class QueryWatch<T> extends FeedWatch {
  private static final Duration RECHECK_PAUSE_MIN = Duration.ofSeconds(5);

  /** The pause before a recheck is this many times as long as the query. */
  private static final int RECHECK_FACTOR = 200;

  private final MappedQuery<T> query;
  private final Consumer<? super List<T>> listener;

  /** The first results, until they are delivered. */
  private @Nullable List<Loaded<T>> initial;

  /** The delivered results; {@code null} after a failure. */
  private @Nullable List<List<Row>> delivered;

  /**
   * When the query runs without a change, because retention removes and returns documents without
   * events.
   */
  private long recheckNanos;

  private final List<DefraException> unreadable = new ArrayList<>();

  /** The DocIDs of the documents that the last run has omitted. */
  private Set<String> reported = Set.of();

  /** Runs the query once, so that the caller gets its errors. */
  QueryWatch(
      MappedQuery<T> query,
      Consumer<? super List<T>> listener,
      Consumer<? super RuntimeException> onFailure) {
    super(
        query.mapping.name(),
        () -> query.store.changes(query.loader.relations.collections(), false),
        onFailure);
    this.query = query;
    this.listener = listener;
    try {
      List<Loaded<T>> results = query.results(unreadable::add);
      // Listeners get only committed objects.
      this.initial = query.store.joined().isPresent() ? null : results;
    } catch (RuntimeException failure) {
      close();
      throw failure;
    }
  }

  @Override
  void step() throws InterruptedException {
    List<List<Row>> former = delivered;
    delivered = null;
    if (former != null && nextEntries().isEmpty() && System.nanoTime() - recheckNanos < 0) {
      delivered = former;
      return;
    }
    long start = System.nanoTime();
    List<Loaded<T>> results = initial;
    initial = null;
    if (results == null) {
      skipEntries();
      results = query.results(unreadable::add);
    }
    Duration time = Duration.ofNanos(System.nanoTime() - start);
    recheckNanos = start + Math.max(RECHECK_PAUSE_MIN.toNanos(), RECHECK_FACTOR * time.toNanos());
    delivered = results.stream().map(Loaded::sources).toList();
    reportUnreadable();
    if (!delivered.equals(former)) {
      call(listener, results.stream().map(Loaded::object).toList());
    }
    pause(time); // leaves half of the time to writers
  }

  private void reportUnreadable() {
    Set<String> omitted = new HashSet<>();
    for (DefraException failure : unreadable) {
      String docId = String.valueOf(failure.context().get("DocID"));
      if (omitted.add(docId) && !reported.contains(docId)) {
        report(failure);
      }
    }
    unreadable.clear();
    reported = omitted;
  }
}
