package io.defradb.db.feed;

import io.defradb.acp.Principal;
import io.defradb.db.CommitAccess;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogCursor;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the change feed for one client, starting at a given sequence number, and emits the entries
 * that match the client's query as JSON. Holds no resources between two reads, so a slow reader
 * does no harm. For one thread at a time.
 */
public final class FeedReader {
  /**
   * Maximum number of entries examined in one read, so that a reader that receives few of them does
   * not block a worker.
   */
  private static final int LOOKED_AT_MAX = 10_000;

  /**
   * Maximum number of entries that are folded together; a larger transaction is folded in parts.
   */
  private static final int FOLDED_MAX = 10_000;

  /** The reason why a read ended. */
  public enum Stop {
    /** The sink is full or enough entries were examined; there may be more. */
    PAUSE,
    /** The limit was reached at the end of a transaction. */
    LIMIT,
    /** All available entries were read. */
    END
  }

  /** The treatment of entries that a power failure could still take. */
  public enum Unsynced {
    /** The read waits for a sync. */
    AWAIT,
    /** The read ends before them; {@link Feed#onSynced} tells when to continue. */
    OMIT,
    /** They are read at once. Only for a reader in this process that stores no position. */
    INCLUDE
  }

  private final Database database;
  private final FeedState state;
  private final FeedQuery query;
  private final Map<String, DocumentFilter.Test> tests;
  private final boolean hasTransitions;
  private final EntryJson json;
  private final VersionFields.Cache versions = new VersionFields.Cache();
  private final String feedId;
  private final TransactionFold fold = new TransactionFold();
  private final Deque<FoldedEntry> waiting = new ArrayDeque<>();
  private Principal principal;
  private long readSeq;
  private @Nullable Instant readTime;
  private long lastSeq;
  private @Nullable Instant lastTime;
  private long seen;
  private long newestSeq;
  private @Nullable Instant givenTime;

  /**
   * Creates a reader.
   *
   * @param tests of the query's filter
   * @param time of the entry {@code since}; {@code null}: it does not exist
   */
  FeedReader(
      Database database,
      FeedState state,
      Principal principal,
      FeedQuery query,
      Map<String, DocumentFilter.Test> tests,
      long since,
      @Nullable Instant time) {
    this.database = database;
    this.state = state;
    this.principal = principal;
    this.query = query;
    this.tests = tests;
    this.hasTransitions = query.parts().contains(FeedQuery.Part.TRANSITIONS);
    this.json = new EntryJson(query.parts(), query.detail());
    this.feedId = state.feedId();
    this.readSeq = since;
    this.readTime = time;
    this.lastSeq = since;
    this.lastTime = time;
  }

  /** Makes later reads check the rights of another principal. */
  public void readAs(Principal next) {
    principal = next;
  }

  public String feedId() {
    return feedId;
  }

  /** Returns the number of the last entry read, including hidden ones. */
  public long lastSeq() {
    return lastSeq;
  }

  /** Returns when {@link #lastSeq} was applied, or {@code null} if there is no such entry. */
  public @Nullable Instant lastTime() {
    return lastTime;
  }

  /**
   * Returns when the last entry passed to a sink was applied, or {@code null} if there was none.
   */
  public @Nullable Instant givenTime() {
    return givenTime;
  }

  /** Returns the end of the log at the last read. */
  public long newestSeq() {
    return Math.max(newestSeq, lastSeq);
  }

  /** Returns the number of entries passed to sinks. */
  public long seen() {
    return seen;
  }

  /** Reads the next entries, and waits for their sync. */
  public Stop read(FeedSink sink, long limit) {
    return read(sink, limit, Unsynced.AWAIT);
  }

  /**
   * Reads the next entries.
   *
   * @param limit stops after the transaction in which {@link #seen} has reached this
   * @throws FeedGoneException the feed was renewed, or images that this reader needs were removed
   */
  public Stop read(FeedSink sink, long limit, Unsynced unsynced) {
    long end = unsynced == Unsynced.OMIT ? database.syncedSeq() : Long.MAX_VALUE;
    try (Transaction transaction =
        unsynced == Unsynced.AWAIT ? database.beginSynced() : database.begin(true)) {
      LogReader log = transaction.log();
      var access = new CommitAccess(transaction, principal);
      requireCurrent(log);
      FeedFloors.require(transaction, query.collections(), lastSeq, feedId);
      newestSeq = Math.min(end, log.newestSeq());
      boolean foldsMerges = foldsMerges(transaction);
      try (LogCursor entries =
              hasTransitions
                  ? SlicedTransactions.after(readSeq, transaction, query.collections(), tests)
                  : log.after(readSeq);
          EntryImages images = new EntryImages(log)) {
        for (int lookedAt = 0; lookedAt < LOOKED_AT_MAX && !sink.isFull(); lookedAt++) {
          FoldedEntry next = waiting.poll();
          if (next != null) {
            write(next, transaction, images, access, sink);
          } else {
            LogEntry stored = entries.next();
            LogEntry entry = stored == null || stored.seq() > end ? null : stored;
            boolean isFirst = entry == null || entry.txnId() > readSeq;
            if (isFirst && fold.size() > 0) { // the last entry of the transaction was removed
              fold.drainTo(waiting::add);
              return Stop.PAUSE;
            }
            if (entry == null) {
              return Stop.END;
            }
            if (seen >= limit && isFirst) {
              return Stop.LIMIT;
            }
            take(entry, foldsMerges);
          }
          if (waiting.isEmpty() && fold.size() == 0) {
            lastSeq = readSeq;
            lastTime = readTime;
          }
        }
        return Stop.PAUSE;
      }
    }
  }

  /**
   * Returns false for a copy with a filter on a restored node. The copy may have a state that the
   * node has lost. If a peer returns that state together with a later move out of the filter, the
   * combined entry would be outside the filter, and no delete would reach the copy.
   */
  private boolean foldsMerges(Transaction transaction) {
    return !hasTransitions || tests.isEmpty() || FeedOrigins.read(transaction.local()).isEmpty();
  }

  private void take(LogEntry entry, boolean foldsMerges) {
    readSeq = entry.seq();
    readTime = entry.time();
    boolean isSeen = query.matches(entry);
    if (!query.isFolded() || (!foldsMerges && entry.origin() instanceof Origin.Remote)) {
      if (isSeen) {
        waiting.add(FoldedEntry.of(entry));
      }
      return;
    }
    if (isSeen) {
      fold.add(entry);
    }
    if (entry.isLastOfTransaction() || fold.size() >= FOLDED_MAX) {
      fold.drainTo(waiting::add);
    }
  }

  private void write(
      FoldedEntry entry,
      Transaction transaction,
      EntryImages images,
      CommitAccess access,
      FeedSink sink) {
    LogEntry last = entry.last();
    VersionFields fields = versions.find(last, transaction);
    var rights = new EntryAccess(transaction, principal);
    FoldedEntry shown = null;
    if (isVisible(last, fields, rights)) {
      images.moveTo(entry, rights.hiddenFields(last, fields));
      shown =
          isSelected(last, fields, images)
              ? asTransition(entry, fields, transaction, images)
              : null;
    } else if (fields != null && isRevoked(last, fields.version().name())) {
      images.moveTo(entry, Set.of());
      shown = new Transitions(null, images).ofRevocation(entry);
    }
    if (shown != null) {
      givenTime = last.time();
      sink.accept(
          last.seq(),
          json.write(shown.withoutConflicts(images.hidden()), fields, transaction, images, access));
      seen++;
    }
  }

  /** Returns the entry as the reader has requested it; {@code null} if it is omitted. */
  private @Nullable FoldedEntry asTransition(
      FoldedEntry entry,
      @Nullable VersionFields fields,
      Transaction transaction,
      EntryImages images) {
    if (!hasTransitions || fields == null) {
      return entry;
    }
    var transitions = new Transitions(tests.get(fields.version().name()), images);
    return switch (entry.last().kind()) {
      case DOCUMENT -> transitions.ofChange(entry);
      case ACCESS ->
          transitions.ofAccess(entry, transaction, principal, fields.version().collectionId());
      default -> entry;
    };
  }

  /** Returns whether the reader is told that it has lost a document which it may not read. */
  private boolean isRevoked(LogEntry entry, String collection) {
    return hasTransitions
        && Transitions.isRevocation(entry, principal)
        && (query.collections().isEmpty() || query.collections().contains(collection))
        && principal.rights().mayRead(collection);
  }

  private boolean isVisible(LogEntry entry, @Nullable VersionFields fields, EntryAccess rights) {
    if (fields == null) {
      return query.collections().isEmpty() && entry.docId() == null;
    }
    return (query.collections().isEmpty() || query.collections().contains(fields.version().name()))
        && rights.mayRead(entry, fields.version());
  }

  /**
   * Returns whether the filter matched before or after the change. Also returns true if that is
   * unknown: the images were removed, or the entry has none, like a change that arrived after the
   * document was deleted.
   */
  private boolean isSelected(LogEntry entry, @Nullable VersionFields fields, EntryImages images) {
    DocumentFilter.Test test = fields == null ? null : tests.get(fields.version().name());
    if (fields == null || test == null || entry.kind() != LogEntry.Kind.DOCUMENT) {
      return true;
    }
    SortedMap<String, Bytes> after = images.after();
    if (after != null && test.matches(after) || !images.areKept()) {
      return true;
    }
    SortedMap<String, Bytes> before = images.before();
    return before == null ? after == null : test.matches(before);
  }

  private void requireCurrent(LogReader log) {
    if (!feedId.equals(state.feedId())) {
      throw new FeedGoneException(
          "the feed was renewed", state.feedId(), log.oldestSeq(), log.newestSeq());
    }
    if (query.needsImages() && lastSeq < state.imagesRemovedUpTo()) {
      throw new FeedGoneException(
          "the images of these entries have expired",
          feedId,
          state.imagesRemovedUpTo() + 1,
          log.newestSeq());
    }
  }
}
