package io.defradb.embedded;

import io.defradb.api.PublicApi;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedReader;
import io.defradb.event.EventBus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A subscription to the change feed of an embedded database, from which a program polls document
 * changes in commit order. Holds at most a few of them in memory. For one thread at a time, but
 * another one may close it.
 */
@PublicApi
public final class ChangeSubscription implements OpenResources.Resource {
  private final EmbeddedDatabase database;
  private final FeedReader reader;
  private final OpenResources open;
  private final Queue<DocumentChange> unread = new ArrayDeque<>();
  private final BlockingQueue<Boolean> wakeUps = new ArrayBlockingQueue<>(1);
  private final EventBus.Subscription advances;
  private volatile boolean isClosed;

  ChangeSubscription(EmbeddedDatabase database, Feed feed, FeedReader reader, OpenResources open) {
    this.database = database;
    this.reader = reader;
    this.open = open;
    this.advances = feed.onAdvance(this::wake);
  }

  private void wake() {
    wakeUps.offer(true); // a full queue already wakes the reader
  }

  /**
   * Returns the next change, and waits for it if all were read.
   *
   * @param timeout how long to wait at most; zero = not at all
   * @return empty if there was no change in time
   * @throws IllegalStateException if the subscription or the database is closed
   * @throws io.defradb.error.DefraException with code {@code FEED_GONE} if the next changes have
   *     expired, because they were not read for days
   */
  public Optional<DocumentChange> next(Duration timeout) throws InterruptedException {
    long began = System.nanoTime();
    while (unread.isEmpty()) {
      FeedReader.Stop stop = open.use(this::read);
      long left = Math.max(TimeUnit.NANOSECONDS.convert(timeout), 0) - (System.nanoTime() - began);
      if (unread.isEmpty() && left <= 0) {
        return Optional.empty();
      }
      if (unread.isEmpty() && stop == FeedReader.Stop.END) {
        wakeUps.poll(left, TimeUnit.NANOSECONDS);
      }
    }
    return Optional.of(unread.remove());
  }

  private FeedReader.Stop read() {
    if (isClosed) {
      throw new IllegalStateException("the subscription is closed");
    }
    reader.readAs(database.services().principal());
    var page = new ChangeBatchCollector(reader);
    FeedReader.Stop stop = reader.read(page, Long.MAX_VALUE);
    if (!page.isEmpty()) {
      unread.addAll(database.runAlone(true, transaction -> page.changes(transaction.catalog())));
    }
    return stop;
  }

  /** Ends the subscription, also for a thread that waits for a change. */
  @Override
  public void close() {
    isClosed = true;
    advances.close();
    wake();
    open.remove(this);
  }
}
