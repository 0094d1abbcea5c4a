package io.defradb.embedded;

import io.defradb.db.feed.DocumentFilter;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedQuery;
import io.defradb.db.feed.FeedReader;
import io.defradb.db.feed.FeedSink;
import io.defradb.db.feed.Shard;
import io.defradb.db.log.LogEntry;
import io.defradb.document.JsonText;
import io.defradb.document.JsonWriter;
import io.defradb.event.EventBus;
import io.defradb.objects.spi.ChangeReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/** Reads the change feed of an embedded database for a listener of a typed collection. */
final class EmbeddedChanges implements ChangeReader, OpenResources.Resource {
  private static final long WAIT_SECONDS_MAX = 5;

  private final OpenResources open;
  private final DatabaseIdentity identity;
  private final FeedReader reader;
  private final BlockingQueue<Boolean> wakeUps = new ArrayBlockingQueue<>(1);
  private final EventBus.Subscription advances;
  private volatile boolean isClosed;

  /** Collects one entry, because an entry with values can be large. */
  private record Page(List<Object> entries) implements FeedSink {
    @Override
    public void accept(long seq, JsonWriter json) {
      entries.add(Objects.requireNonNull(JsonText.parse(json.toBytes())));
    }

    @Override
    public boolean isFull() {
      return !entries.isEmpty();
    }
  }

  EmbeddedChanges(
      Feed feed,
      OpenResources open,
      String collection,
      boolean isOfConflicts,
      DatabaseIdentity identity) {
    var query =
        new FeedQuery(
            Set.of(collection.split(",", -1)),
            Set.of(),
            Shard.ALL,
            isOfConflicts ? Set.of(LogEntry.Kind.DOCUMENT) : LogEntry.Kind.PUBLISHED,
            isOfConflicts ? Set.of(FeedQuery.OriginKind.REMOTE) : Set.of(),
            isOfConflicts ? Set.of(FeedQuery.Part.AFTER, FeedQuery.Part.CONFLICTS) : Set.of(),
            isOfConflicts,
            FeedQuery.Detail.BRIEF,
            DocumentFilter.NONE);
    this.open = open;
    this.identity = identity;
    this.reader = feed.open(null, new Feed.Start.Now(), query, identity.principal());
    this.advances = feed.onAdvance(() -> wakeUps.offer(true));
  }

  @Override
  public List<?> next() throws InterruptedException {
    return next(() -> {});
  }

  /** Reads like {@link #next()}, and runs {@code atEnd} before it waits. */
  List<?> next(Runnable atEnd) throws InterruptedException {
    var page = new Page(new ArrayList<>());
    reader.readAs(identity.principal());
    if (open.use(() -> reader.read(page, Long.MAX_VALUE, FeedReader.Unsynced.INCLUDE))
            == FeedReader.Stop.END
        && !page.isFull()
        && !isClosed) {
      atEnd.run();
      wakeUps.poll(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
    }
    return page.entries;
  }

  void wake() {
    wakeUps.offer(true);
  }

  @Override
  public boolean isClosed() {
    return isClosed || open.isClosed();
  }

  @Override
  public void close() {
    isClosed = true;
    advances.close();
    wakeUps.offer(true);
    open.remove(this);
  }
}
