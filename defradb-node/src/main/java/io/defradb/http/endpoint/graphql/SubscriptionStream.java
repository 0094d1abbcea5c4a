package io.defradb.http.endpoint.graphql;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedGoneException;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.event.EventBus;
import io.defradb.http.StreamBuffer;
import io.defradb.http.StreamSource;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Streams the results of a GraphQL subscription by reading the node's change log. Unsent events
 * stay in the log, so a slow client holds no memory and misses nothing. The stream ends with an
 * error when its collection is dropped, or when access cannot be decided.
 *
 * <p>Except in the Go node's format, it omits events without a document, repeats an event that the
 * node is too busy for, and ends when the log has lost changes that it has not sent.
 */
final class SubscriptionStream implements StreamSource {
  /** Commits read in one pull, sent or not: a quiet subscription must not hold a worker. */
  private static final int ENTRIES_PER_PULL_MAX = 10_000;

  /** The longest silence; a quarter of the read timeout that is usual in proxies. */
  private static final Duration QUIET_MAX = Duration.ofSeconds(15);

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
  private static final int RETRIES_MAX = 30;

  private final Database database;
  private final Feed feed;
  private final SubscriptionEvents events;
  private final EventFormat format;
  private final boolean hasCursors;
  private final LongSupplier nanoClock;
  private final JsonWriter json = new JsonWriter();
  private Cursor position;
  private long sentSeq = -1;
  private long lastSentNanos;
  private int retries;
  private long retryNanos;
  private EventBus.@Nullable Subscription listening;

  /**
   * Creates a stream of the events after {@code start}.
   *
   * @param hasCursors whether each result has the cursor after which a client can resume
   * @param nanoClock monotonic, in nanoseconds
   */
  SubscriptionStream(
      Database database,
      Feed feed,
      SubscriptionEvents events,
      EventFormat format,
      Cursor start,
      boolean hasCursors,
      LongSupplier nanoClock) {
    this.database = database;
    this.feed = feed;
    this.events = events;
    this.format = format;
    this.position = start;
    this.hasCursors = hasCursors;
    this.nanoClock = nanoClock;
    this.lastSentNanos = nanoClock.getAsLong();
  }

  @Override
  public void open(Runnable wake) {
    listening = feed.onSynced(wake);
  }

  @Override
  public Progress pull(StreamBuffer out) {
    Progress progress = read(out);
    if (progress.equals(Progress.END)) {
      return progress;
    }
    long now = nanoClock.getAsLong();
    if (out.length() == 0 && now - lastSentNanos >= QUIET_MAX.toNanos()) {
      if (hasCursors && sentSeq != position.seq()) {
        writeHeartbeat(out);
      } else {
        format.writeKeepAlive(out);
      }
      lastSentNanos = now;
    } else if (out.length() > 0) {
      lastSentNanos = now;
    }
    return progress.equals(Progress.WAIT)
        ? Progress.waitAtMost(Math.max(1, QUIET_MAX.minusNanos(now - lastSentNanos).toMillis()))
        : progress;
  }

  private Progress read(StreamBuffer out) {
    if (retries > 0 && nanoClock.getAsLong() - retryNanos < 0) {
      return Progress.waitAtMost(RETRY_PAUSE.toMillis());
    }
    long syncedSeq = database.syncedSeq();
    try (Transaction transaction = database.begin(true)) {
      return writeEvents(transaction, syncedSeq, out);
    } catch (FeedGoneException gone) {
      return end(gone, out);
    } catch (DefraException failure) {
      if (isRepeated(failure) && retries++ < RETRIES_MAX) {
        retryNanos = nanoClock.getAsLong() + RETRY_PAUSE.toNanos();
        return Progress.waitAtMost(RETRY_PAUSE.toMillis());
      }
      if (failure.code() == ErrorCode.BUSY || isRepeated(failure)) {
        return end(failure, out);
      }
      throw failure;
    }
  }

  private boolean isRepeated(DefraException failure) {
    return format != EventFormat.PLAIN && failure.code().category().isRetryable();
  }

  private Progress end(DefraException failure, StreamBuffer out) {
    format.writeEnd(Failure.of(failure), out);
    return Progress.END;
  }

  private Progress writeEvents(Transaction transaction, long syncedSeq, StreamBuffer out) {
    CollectionVersion collection =
        transaction.catalog().activeByName(events.collection()).orElse(null);
    if (collection == null) {
      return end(
          new DefraException(
              ErrorCode.COLLECTION_NOT_FOUND,
              "the subscription has ended, because its collection was dropped or deactivated",
              "Collection",
              events.collection()),
          out);
    }
    if (format != EventFormat.PLAIN) {
      feed.requireComplete(transaction, position.feedId(), position.seq(), collection);
    }
    if (hasCursors && sentSeq < 0) {
      database.sync(); // the first cursor can name the newest entry
      writeHeartbeat(out);
    }
    try (LogReader.Entries entries = transaction.log().after(position.seq())) {
      for (int read = 0; read < ENTRIES_PER_PULL_MAX && !out.isFull(); read++) {
        LogEntry entry = entries.next();
        if (entry == null || entry.seq() > syncedSeq) {
          return Progress.WAIT;
        }
        boolean isSent =
            events.isReported(entry, collection.collectionId(), transaction)
                && beginEvent(entry, transaction);
        position = position.at(entry);
        retries = 0;
        if (isSent) {
          endEvent(false, out);
        }
      }
      return out.length() > 0 ? Progress.MORE : Progress.waitAtMost(0); // let other tasks run
    }
  }

  /** Writes the data or the errors of an entry, and returns whether they are to be sent. */
  private boolean beginEvent(LogEntry entry, Transaction transaction) {
    try {
      return events.begin(entry, transaction, json) || format == EventFormat.PLAIN;
    } catch (DefraException failure) {
      json.reset();
      if (isRepeated(failure)) {
        throw failure;
      }
      if (format == EventFormat.PLAIN) {
        json.beginObject().name("errors").beginArray();
        json.beginObject().name("message").string(failure.getMessage()).endObject();
        json.endArray().name("data").nullValue();
      } else {
        Failure.of(failure).writeErrors(json.beginObject().name("data").nullValue());
      }
      return true;
    }
  }

  /** Sends the position without an event, so that a client can resume before its first one. */
  private void writeHeartbeat(StreamBuffer out) {
    events.beginEmpty(json);
    endEvent(true, out);
  }

  private void endEvent(boolean isHeartbeat, StreamBuffer out) {
    String cursor = hasCursors ? position.text() : null;
    if (cursor != null) {
      json.name("extensions").beginObject().name("cursor").string(cursor);
      if (isHeartbeat) {
        json.name("heartbeat").bool(true);
      }
      json.endObject();
    }
    format.write(json.endObject(), cursor, out);
    sentSeq = position.seq();
  }

  @Override
  public void close() {
    if (listening != null) {
      listening.close();
    }
  }
}
