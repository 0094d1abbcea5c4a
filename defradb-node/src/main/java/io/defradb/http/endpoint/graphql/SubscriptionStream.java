package io.defradb.http.endpoint.graphql;

import io.defradb.acp.DocumentAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.feed.EntryVersion;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.event.EventBus;
import io.defradb.graphql.execution.ErrorResponse;
import io.defradb.http.StreamBuffer;
import io.defradb.http.StreamSource;
import io.defradb.multiformats.Cid;
import io.defradb.query.RequestRunner;
import io.defradb.request.Select;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Streams the results of a GraphQL subscription to an HTTP client as server-sent events, by reading
 * the node's change log. For every commit that created or changed a document of the collection, it
 * sends the document as of that commit. A branchable collection has a commit of its own after each,
 * which is sent as an empty list. Unsent events stay in the log, so a slow client holds no memory
 * and misses nothing. A quiet stream gets comment lines, so that proxies keep it open. The stream
 * ends with an error when its collection is dropped, or when access cannot be decided.
 */
final class SubscriptionStream implements StreamSource {
  /** Commits read in one pull, sent or not: a quiet subscription must not hold a worker. */
  private static final int ENTRIES_PER_PULL_MAX = 10_000;

  /** The longest silence; a quarter of the read timeout that is usual in proxies. */
  private static final Duration QUIET_MAX = Duration.ofSeconds(15);

  private final Database database;
  private final EventBus events;
  private final RequestRunner runner;
  private final Select select;
  private final Principal principal;
  private final BiConsumer<Transaction, Runnable> queries;
  private final JsonWriter json = new JsonWriter();
  private final LongSupplier nanoClock;
  private long lastSentNanos;
  private long since;
  private boolean isLastShown;
  private EventBus.@Nullable Subscription listening;

  /**
   * @param queries runs the queries that select events, and aborts them when the client disconnects
   * @param nanoClock monotonic, in nanoseconds
   * @param since sequence number after which events are sent
   */
  SubscriptionStream(
      Database database,
      EventBus events,
      RequestRunner runner,
      Select select,
      Principal principal,
      BiConsumer<Transaction, Runnable> queries,
      LongSupplier nanoClock,
      long since) {
    this.database = database;
    this.events = events;
    this.runner = runner;
    this.select = select;
    this.principal = principal;
    this.queries = queries;
    this.nanoClock = nanoClock;
    this.lastSentNanos = nanoClock.getAsLong();
    this.since = since;
  }

  @Override
  public void open(Runnable wake) {
    listening = events.subscribe(event -> wake.run());
  }

  @Override
  public Progress pull(StreamBuffer out) {
    Progress progress;
    try {
      progress = writeEvents(out);
    } catch (DefraException failure) {
      if (failure.code() != ErrorCode.BUSY) {
        throw failure;
      }
      ErrorResponse.write(failure, json);
      writeEvent(out);
      return Progress.END;
    }
    long now = nanoClock.getAsLong();
    if (out.length() == 0 && now - lastSentNanos >= QUIET_MAX.toNanos()) {
      out.write(": keep-alive\n\n");
    }
    if (out.length() > 0) {
      lastSentNanos = now;
    }
    return progress.equals(Progress.WAIT)
        ? Progress.waitAtMost(Math.max(1, QUIET_MAX.minusNanos(now - lastSentNanos).toMillis()))
        : progress;
  }

  private Progress writeEvents(StreamBuffer out) {
    try (Transaction transaction = database.begin(true);
        LogReader.Entries entries = transaction.log().after(since)) {
      String collectionId =
          transaction
              .catalog()
              .activeByName(select.collection())
              .map(CollectionVersion::collectionId)
              .orElse(null);
      if (collectionId == null) {
        ErrorResponse.write(
            new DefraException(
                ErrorCode.COLLECTION_NOT_FOUND,
                "the subscription has ended, because its collection was dropped or deactivated",
                "Collection",
                select.collection()),
            json);
        writeEvent(out);
        return Progress.END;
      }
      for (int readEntries = 0;
          readEntries < ENTRIES_PER_PULL_MAX && !out.isFull();
          readEntries++) {
        LogEntry entry = entries.next();
        if (entry == null) {
          return Progress.WAIT;
        }
        since = entry.seq();
        write(entry, collectionId, transaction, out);
      }
      return out.length() > 0 ? Progress.MORE : Progress.waitAtMost(0); // let other tasks run
    }
  }

  private void write(
      LogEntry entry, String collectionId, Transaction transaction, StreamBuffer out) {
    if (entry.kind() == LogEntry.Kind.DOCUMENT) {
      isLastShown = isSeen(collectionId, entry, transaction);
    } else if (entry.kind() != LogEntry.Kind.COLLECTION) {
      return;
    }
    Cid cid = entry.cid();
    if (!isLastShown || cid == null) {
      return;
    }
    try {
      json.reset();
      json.beginObject().name("data");
      queries.accept(
          transaction,
          () -> runner.runEvent(select, entry.docId(), cid, transaction, principal, json));
      json.endObject();
    } catch (DefraException failure) {
      ErrorResponse.write(failure, json);
    }
    writeEvent(out);
  }

  private void writeEvent(StreamBuffer out) {
    out.write("data: ").write(json).write("\n\n");
  }

  /**
   * Returns whether an entry is about a document of the collection that is neither deleted nor
   * hidden. The existence of a hidden document must not be revealed.
   */
  private boolean isSeen(String collectionId, LogEntry entry, Transaction transaction) {
    DocId docId = entry.docId();
    CollectionVersion version = EntryVersion.find(entry, transaction).orElse(null);
    return docId != null
        && version != null
        && version.collectionId().equals(collectionId)
        && entry.op() != LogEntry.Op.DELETE
        && !entry.isDeleted()
        && !isPartOfCreation(entry, version, transaction)
        && transaction.access().isAllowed(principal, Permission.READ, version, docId);
  }

  /**
   * Returns whether a commit has only the key or the counters of a document that is being created.
   */
  private static boolean isPartOfCreation(
      LogEntry entry, CollectionVersion version, Transaction transaction) {
    int distance = version.isBranchable() ? 2 : 1;
    if (!version.identity().hasKey()
        || entry.height() > 2
        || entry.txnIndex() + distance >= entry.txnSize()) {
      return false;
    }
    boolean isPart =
        entry.height() == 1
            || entry.fields().stream()
                .flatMap(name -> version.field(name).stream())
                .allMatch(field -> field.crdt().isCounter());
    try (LogReader.Entries later = transaction.log().after(entry.seq() + distance - 1)) {
      LogEntry next = later.next();
      return isPart
          && next != null
          && next.op() == LogEntry.Op.UPDATE
          && Objects.equals(next.docId(), entry.docId());
    }
  }

  @Override
  public void close() {
    if (listening != null) {
      listening.close();
    }
  }
}
