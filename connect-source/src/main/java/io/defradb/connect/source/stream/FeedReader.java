package io.defradb.connect.source.stream;

import com.fasterxml.jackson.core.JsonParser;
import io.defradb.client.ChangePage;
import io.defradb.client.ChangeQuery;
import io.defradb.client.ImageReader;
import io.defradb.client.NodeClient;
import io.defradb.connect.source.metrics.QueueMetrics;
import io.defradb.connect.source.metrics.SourceMetrics;
import io.defradb.connect.source.metrics.StreamingMetrics;
import io.defradb.connect.source.record.RowReader;
import io.defradb.connect.source.settings.ReadLimits;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

/**
 * Prefetches pages of the DefraDB node's change feed on a background thread for the Kafka source
 * task, and converts their documents to rows. It stays a few pages ahead of the task. It retries
 * while the node is unavailable; any other failure is passed to the task. Must be closed.
 */
final class FeedReader implements AutoCloseable {
  private static final Duration FREQUENT_WAIT = Duration.ofMillis(100);

  /**
   * The pause after a small page, so that the next commits arrive as one page instead of one
   * request each.
   */
  private static final Duration GATHERING = Duration.ofMillis(5);

  private static final Duration STOP_WAIT = Duration.ofSeconds(5);

  /** The number of entries in the first page. Later pages grow while their entries are small. */
  private static final int FIRST_ENTRIES = 64;

  /**
   * The size at which a page is abandoned, in full pages. Large transactions need more than one.
   */
  private static final int FULL_PAGES_MAX = 4;

  /** Thrown inside a page whose entries are much larger than those before it. */
  private static final class LargePageException extends DefraException {
    private static final long serialVersionUID = 1;

    LargePageException() {
      super(ErrorCode.TOO_LARGE, "the page exceeds the memory for changes");
    }
  }

  private final NodeClient client;
  private final ReadLimits limits;
  private final long pageBytes;
  private final RowReader rows;
  private final PageQueue pages;
  private final PageArrivalSignal pageArrivalSignal;
  private final QueueMetrics queue;
  private final StreamingMetrics metrics;
  private final Thread thread;
  private volatile boolean isProgressFrequent;
  private volatile @Nullable RuntimeException failure;

  FeedReader(
      String name,
      NodeClient client,
      RowReader rows,
      ReadLimits limits,
      PageArrivalSignal pageArrivalSignal,
      ChangeQuery from,
      SourceMetrics metrics) {
    this.client = client;
    this.limits = limits;
    this.pageArrivalSignal = pageArrivalSignal;
    this.pageBytes = limits.bytes() / PageQueue.FULL_PAGES;
    this.pages = new PageQueue(from.limit(), pageBytes);
    this.rows = rows;
    this.queue = metrics.queue();
    this.metrics = metrics.streaming();
    queue.allow(PageQueue.FULL_PAGES * from.limit(), limits.bytes());
    this.thread = new Thread(() -> run(from), "defradb-feed-" + name);
    thread.setDaemon(true);
    thread.start();
  }

  int waiting() {
    return pages.size();
  }

  /**
   * Returns the next page; {@code null} if there is none yet. Throws the failure that ended the
   * reading.
   */
  @Nullable ChangePage<Struct> take() {
    RuntimeException ended = failure; // read before the pages
    ChangePage<Struct> page = pages.poll();
    if (page != null) {
      queue.taken(page.entries().size(), page.bytes());
    }
    if (page == null && ended != null) {
      throw ended;
    }
    return page;
  }

  /**
   * Sets whether the node should report its log position frequently even without matching entries,
   * because a caller waits for this position.
   */
  void setFrequentProgress(boolean isWaitedFor) {
    isProgressFrequent = isWaitedFor;
  }

  private void run(ChangeQuery from) {
    var backoff = new RequestFailures("the change feed", limits);
    ChangeQuery query = from.atMost(Math.min(FIRST_ENTRIES, from.limit()));
    try {
      while (true) {
        try {
          ChangePage<Struct> page =
              client.changes(
                  isProgressFrequent ? query.waiting(FREQUENT_WAIT) : query, images(query.limit()));
          backoff.succeeded();
          metrics.connected();
          int limit = Math.min(2 * query.limit(), limit(page, from.limit()));
          query = query.after(page).atMost(limit);
          queue.added(page.entries().size(), page.bytes());
          pages.put(page);
          pageArrivalSignal.add();
          if (!page.entries().isEmpty() && page.entries().size() < query.limit() / 2) {
            Thread.sleep(GATHERING.toMillis());
          }
        } catch (LargePageException e) {
          query = query.atMost(query.limit() / 2);
        } catch (DefraException e) {
          if (!RequestFailures.isRetryable(e)) {
            throw e;
          }
          metrics.disconnected();
          query = query.atMost(Math.max(1, query.limit() / 2)); // possibly too large for the link
          Thread.sleep(backoff.failed(e).toMillis());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      end(e);
    } catch (Error e) { // or the task would poll indefinitely
      end(new ConnectException("Reading the feed failed: " + e, e));
    }
  }

  /**
   * Returns the reader of a page. It abandons a page that would exceed the memory, unless it has a
   * single transaction, which is never split.
   */
  private ImageReader<Struct> images(int entries) {
    return new ImageReader<>() {
      @Override
      public @Nullable Struct read(String schemaVersionId, JsonParser json) throws IOException {
        entryRead(json.currentLocation().getByteOffset());
        return rows.read(schemaVersionId, json);
      }

      @Override
      public void entryRead(long bytes) {
        if (entries > 1 && bytes > FULL_PAGES_MAX * pageBytes) {
          throw new LargePageException();
        }
      }
    };
  }

  private void end(RuntimeException reason) {
    failure = reason;
    pageArrivalSignal.add();
  }

  /**
   * Returns the number of entries for the next page, based on the size of the last ones: large
   * documents are read in smaller pages.
   */
  private int limit(ChangePage<?> page, int limitMax) {
    if (page.bytes() <= pageBytes) {
      return limitMax;
    }
    return (int) Math.max(1, Math.min(limitMax, page.entries().size() * pageBytes / page.bytes()));
  }

  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join(STOP_WAIT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
