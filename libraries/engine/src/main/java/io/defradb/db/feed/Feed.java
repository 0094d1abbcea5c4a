package io.defradb.db.feed;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.local.LocalState;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.event.EventBus;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the change feed: opens readers and registers consumers. Thread-safe; each
 * reader is for one thread at a time.
 */
public final class Feed {
  private static final Duration TTL_MAX = Duration.ofDays(90);

  private final Database database;
  private final FeedState state;
  private final EventBus events;
  private final InstantSource clock;

  public Feed(Database database, FeedState state, EventBus events, InstantSource clock) {
    this.database = database;
    this.state = state;
    this.events = events;
    this.clock = clock;
  }

  /** Returns whether the node needs the {@link Deliveries} of a source connector. */
  public boolean isAwaited(String connector) {
    return state.isAwaited(connector);
  }

  /** The position at which a reader begins. */
  public sealed interface Start {
    /**
     * Begins after {@code seq}; 0: at the oldest retained entry.
     *
     * @param time of the entry {@code seq}, as the reader knows it; {@code null}: unknown
     */
    record After(long seq, @Nullable Instant time) implements Start {
      public After(long seq) {
        this(seq, null);
      }
    }

    /** Begins with the next entry that is written. */
    record Now() implements Start {}
  }

  /**
   * Opens a reader. All entries that the log has at this moment are synced, and so readable.
   *
   * @param feedId the feed that {@code start} belongs to; {@code null}: this one
   * @throws FeedGoneException the position does not exist in this feed
   * @throws DefraException the query's filter is invalid
   */
  public FeedReader open(
      @Nullable String feedId, Start start, FeedQuery query, Principal principal) {
    query.collections().forEach(principal.rights()::requireRead);
    if (query.collections().isEmpty()) {
      principal.rights().noteReadOfAll();
    }
    try (Transaction transaction = database.beginSynced()) {
      LogReader log = transaction.log();
      requireFeed(feedId, log);
      Start.After place =
          start instanceof Start.After after ? after : new Start.After(log.newestSeq());
      Instant time = log.entry(place.seq()).map(LogEntry::time).orElse(null);
      long since = checked(place, query.needsImages(), log);
      if (place.seq() == 0 && !query.needsImages()) {
        since = Math.max(since, FeedFloors.of(transaction, query.collections()));
      }
      FeedFloors.require(transaction, query.collections(), since, state.feedId());
      Map<String, DocumentFilter.Test> tests = query.filter().tests(transaction.catalog());
      return new FeedReader(database, state, principal, query, tests, since, time);
    }
  }

  /** Checks the position and returns it. */
  private long checked(Start.After place, boolean needsImages, LogReader log) {
    long since = place.seq();
    long oldest = log.oldestSeq();
    long newest = log.newestSeq();
    requireReached(since, oldest, newest);
    if (place.time() != null && log.isOfOtherCopy(since, place.time())) {
      throw new FeedGoneException(
          "the node was restored from an older backup, and reuses sequence numbers",
          state.feedId(),
          oldest,
          newest);
    }
    if (since > 0 && since < oldest - 1) {
      throw new FeedGoneException("the next entries have expired", state.feedId(), oldest, newest);
    }
    if (needsImages && since < state.imagesRemovedUpTo()) {
      throw new FeedGoneException(
          "the images of these entries have expired",
          state.feedId(),
          state.imagesRemovedUpTo() + 1,
          newest);
    }
    return Math.max(since, oldest - 1);
  }

  /** Throws if the reader is ahead of the feed: then it has read a newer copy of this node. */
  private void requireReached(long seq, long oldest, long newest) {
    if (seq > newest) {
      throw new FeedGoneException(
          "the position is beyond the end of the feed", state.feedId(), oldest, newest);
    }
  }

  private void requireFeed(@Nullable String feedId, LogReader log) {
    if (feedId != null && !feedId.equals(state.feedId())) {
      throw new FeedGoneException(
          "the position belongs to another feed", state.feedId(), log.oldestSeq(), log.newestSeq());
    }
  }

  /** Returns the ID of the current feed. */
  public String id() {
    return state.feedId();
  }

  /**
   * Checks the position of a reader that follows the log itself. It may belong to a feed that this
   * one continues after a restore.
   *
   * @throws FeedGoneException the position does not exist in this feed
   */
  public void requirePosition(Transaction transaction, String feedId, Start.After place) {
    LogReader log = transaction.log();
    if (place.seq() > FeedOrigins.read(transaction.local()).getOrDefault(feedId, -1L)) {
      requireFeed(feedId, log);
    }
    checked(place, false, log);
  }

  /**
   * Checks that the log has every change of a collection after {@code seq}.
   *
   * @throws FeedGoneException the feed was renewed, the collection was dropped since, or retention
   *     has removed some of the changes
   */
  public void requireComplete(
      Transaction transaction, String feedId, long seq, CollectionVersion collection) {
    LogReader log = transaction.log();
    requireFeed(feedId, log);
    long dropped = transaction.catalog().removedUpTo().getOrDefault(collection.collectionId(), 0L);
    if (seq < dropped) {
      throw new FeedGoneException(
          "the collection was dropped and added again", feedId, dropped + 1, log.newestSeq());
    }
    FeedFloors.require(transaction, Set.of(collection.name()), seq, feedId);
  }

  /**
   * Opens a reader of all current documents. Close it.
   *
   * @throws DefraException COLLECTION_NOT_FOUND, or the query's filter is invalid
   */
  public SnapshotReader snapshot(SnapshotQuery query, Principal principal) {
    query.collections().forEach(principal.rights()::requireRead);
    Transaction transaction = database.beginSynced();
    try {
      return new SnapshotReader(transaction, principal, query, state.feedId());
    } catch (RuntimeException e) {
      transaction.close();
      throw e;
    }
  }

  /**
   * Returns a page of a document's entries, the newest first, as JSON.
   *
   * @param from the {@code next} commits of the previous page; empty = the document's heads
   */
  public JsonWriter history(DocId docId, List<Cid> from, int limit, Principal principal) {
    principal.rights().noteReadOfAll();
    try (Transaction transaction = database.beginSynced()) {
      return new DocumentHistory(transaction, principal, docId).page(from, limit);
    }
  }

  /** Calls {@code wake} whenever the log has advanced; it must not block. */
  public EventBus.Subscription onAdvance(Runnable wake) {
    return events.subscribe(event -> wake.run());
  }

  /**
   * Has new entries synced, and then calls {@code wake}, which must not block. It serves readers
   * that {@link FeedReader.Unsynced#OMIT omit} unsynced entries.
   */
  public EventBus.Subscription onSynced(Runnable wake) {
    var awaited = new AtomicReference<@Nullable CompletionStage<Void>>();
    Runnable request =
        () -> {
          CompletionStage<Void> sync = database.whenSynced();
          if (!sync.equals(awaited.getAndSet(sync)) || sync.toCompletableFuture().isDone()) {
            var _ = sync.whenComplete((done, failure) -> wake.run());
          }
        };
    EventBus.Subscription subscription = onAdvance(request);
    request.run(); // for the entries since the reader was opened
    return subscription;
  }

  /** Returns the feeds that this one continues after a restore; see {@link FeedOrigins#read}. */
  public Map<String, Long> origins() {
    try (Transaction transaction = database.begin(true)) {
      return FeedOrigins.read(transaction.local());
    }
  }

  public FeedInfo info() {
    try (Transaction transaction = database.beginSynced()) {
      LogReader log = transaction.log();
      long oldest = Math.max(log.oldestSeq(), FeedFloors.of(transaction, Set.of()) + 1);
      return new FeedInfo(
          state.feedId(),
          oldest,
          log.newestSeq(),
          Math.max(oldest, state.imagesRemovedUpTo() + 1),
          clock.instant());
    }
  }

  /**
   * Registers a consumer or updates its position.
   *
   * @param seq the first entry whose image is retained, at most the next one to be written
   * @throws FeedGoneException {@code feedId} belongs to another feed, or {@code seq} is beyond the
   *     end
   * @throws DefraException INVALID_ARGUMENT; BUSY: too many consumers
   */
  public FeedConsumer register(String name, String feedId, long seq, Duration ttl) {
    return register(name, feedId, seq, ttl, null, new Start.After(0));
  }

  /**
   * Registers a consumer with its report. Calls are serialized, because the tasks of a connector
   * would conflict.
   *
   * @param read an entry that the consumer has read, which reveals a node restored from a backup
   */
  public synchronized FeedConsumer register(
      String name,
      String feedId,
      long seq,
      Duration ttl,
      @Nullable DeliveryReport report,
      Start.After read) {
    if (seq < 0 || ttl.isNegative() || ttl.isZero() || ttl.compareTo(TTL_MAX) > 0) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "seq must not be negative, ttlSeconds between 1 and " + TTL_MAX.toSeconds());
    }
    Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS); // the stored precision
    var feedConsumer = new FeedConsumer(name, seq, now.plus(ttl), report);
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      LogReader log = transaction.log();
      requireFeed(feedId, log);
      requireReached(seq - 1, log.oldestSeq(), log.newestSeq());
      if (report != null) {
        requireReached(Math.max(report.lastSeq(), read.seq()), log.oldestSeq(), log.newestSeq());
        if (read.time() != null && log.isOfOtherCopy(read.seq(), read.time())) {
          throw new FeedGoneException(
              "the consumer has read another copy of this node",
              feedId,
              log.oldestSeq(),
              log.newestSeq());
        }
      }
      FeedConsumerStore.put(transaction.local(), feedConsumer, now);
      transaction.commit();
    }
    return feedConsumer;
  }

  /** Stores what a task of a source connector has published. */
  public synchronized void notePublications(List<Publication> reports) {
    if (reports.isEmpty()) {
      return;
    }
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      reports.forEach(report -> Publications.update(transaction.local(), report));
      transaction.commit();
    }
  }

  /** Describes those of the named collections that a principal may read. */
  public List<CollectionInfo> collections(List<String> names, Principal principal) {
    try (Transaction transaction = database.beginSynced()) {
      return CollectionInfo.read(
          transaction,
          names.stream().filter(principal.rights()::mayRead).toList(),
          database.groupRouting());
    }
  }

  /** Returns the collections that were dropped since a source connector has last read them. */
  public List<String> unreadDrops(String connector, Principal principal) {
    try (Transaction transaction = database.beginSynced()) {
      return CollectionInfo.unreadDrops(transaction, connector).stream()
          .filter(principal.rights()::mayRead)
          .sorted()
          .toList();
    }
  }

  /** Removes a consumer, if it exists. Erasures stop waiting for a connector of that name. */
  public synchronized void unregister(String name) {
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      FeedConsumerStore.remove(transaction.local(), name);
      Publications.release(transaction.local(), name, transaction.log().newestSeq());
      transaction.commit();
    }
  }

  /** Returns the consumers that have not expired, by name. */
  public List<FeedConsumer> consumers() {
    Instant now = clock.instant();
    try (Transaction transaction = database.begin(true)) {
      return FeedConsumerStore.list(transaction.local()).stream()
          .filter(feedConsumer -> feedConsumer.expires().isAfter(now))
          .toList();
    }
  }

  /** Returns what a source connector has delivered; see {@link Deliveries#of}. */
  public Deliveries.Delivered delivered(
      LocalState local, String connector, CollectionVersion collection) {
    return Deliveries.of(state, local, connector, collection);
  }
}
