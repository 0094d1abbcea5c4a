package io.defradb.http.endpoint.changes;

import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedReader;
import io.defradb.db.feed.FeedSink;
import io.defradb.document.JsonWriter;
import io.defradb.event.EventBus.Subscription;
import io.defradb.http.StreamBuffer;
import io.defradb.http.StreamSource;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * Streams one page of change feed entries as a JSON response while reading them, so that the page
 * is never held in memory. For long polling, it waits for the first entry until a timeout.
 */
final class PageStream implements StreamSource {
  private final Feed feed;
  private final FeedReader reader;
  private long limit;
  private final InstantSource clock;
  private final long deadlineMillis;
  private final boolean isWaitAllowed;
  private boolean isBegun;
  private @Nullable Subscription subscription;

  /**
   * @param waitMillis how long to wait for the first entry, 0 = not at all
   */
  PageStream(Feed feed, FeedReader reader, long limit, long waitMillis, InstantSource clock) {
    this.feed = feed;
    this.reader = reader;
    this.limit = limit;
    this.clock = clock;
    this.isWaitAllowed = waitMillis > 0;
    this.deadlineMillis = clock.millis() + waitMillis;
  }

  @Override
  public void open(Runnable wake) {
    if (isWaitAllowed) {
      subscription = feed.onSynced(wake);
    }
  }

  /** Returns false for a page that waits, which may take minutes. */
  @Override
  public boolean hasEnd() {
    return !isWaitAllowed;
  }

  @Override
  public Progress pull(StreamBuffer out) {
    FeedReader.Stop stop =
        reader.read(
            new FeedSink() {
              @Override
              public void accept(long seq, JsonWriter json) {
                if (isBegun) {
                  out.write(",");
                } else {
                  begin(out);
                }
                out.write(json);
              }

              @Override
              public boolean isFull() {
                return out.isFull();
              }
            },
            limit,
            FeedReader.Unsynced.OMIT);
    if (stop == FeedReader.Stop.PAUSE) {
      if (isWaitAllowed && clock.millis() >= deadlineMillis) {
        limit = 0; // or a page with few matches would outlast its reader
      }
      return out.length() > 0 ? Progress.MORE : Progress.waitAtMost(0); // let other tasks run
    }
    long restMillis = deadlineMillis - clock.millis();
    if (isWaitAllowed && reader.seen() == 0 && restMillis > 0) {
      return Progress.waitAtMost(restMillis);
    }
    if (!isBegun) {
      begin(out);
    }
    Instant time = reader.lastTime();
    out.write("],\"lastSeq\":" + reader.lastSeq());
    out.write(time == null ? "" : ",\"lastTime\":\"" + time + "\"");
    out.write(",\"newestSeq\":" + reader.newestSeq() + "}\n");
    return Progress.END;
  }

  private void begin(StreamBuffer out) {
    isBegun = true;
    var json = new JsonWriter().string(reader.feedId());
    out.write("{\"feedId\":").write(json).write(",\"results\":[");
  }

  @Override
  public void close() {
    if (subscription != null) {
      subscription.close();
    }
  }
}
