package io.defradb.node.outage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Follows a node's change feed from its beginning as a connector does, through all restarts. */
final class FeedFollower implements AutoCloseable {
  private final Machine node;
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final Position followed = new Position();

  /** A position in the feed, with the entries before it. */
  private final class Position {
    private final List<String> entries = new ArrayList<>();
    private String query = "since=0";

    /** Returns whether the page had entries. */
    boolean readPage(String options) throws IOException, InterruptedException {
      JsonNode page = node.send("GET", "/changes?detail=brief&" + query + options, "");
      page.get("results").forEach(entry -> entries.add(entry.get("seq") + " " + entry.get("cid")));
      query = "feedId=%s&since=%s".formatted(page.get("feedId").asText(), page.get("lastSeq"));
      return !page.get("results").isEmpty();
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the task ends with its executor
  FeedFollower(Machine node) {
    this.node = node;
    thread.scheduleWithFixedDelay(this::poll, 0, 50, TimeUnit.MILLISECONDS);
  }

  private void poll() {
    try {
      followed.readPage("&feed=longpoll&timeout=1000");
    } catch (IOException unavailable) {
      // The next poll repeats it, and the last one must succeed.
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops, and checks that the position is valid and has led to exactly the node's entries. */
  void finish() throws IOException, InterruptedException {
    close();
    followed.readPage("");
    var fresh = new Position();
    boolean isMore = true;
    while (isMore && fresh.entries.size() < followed.entries.size()) {
      isMore = fresh.readPage("");
    }
    assertThat(followed.entries).isNotEmpty();
    assertThat(fresh.entries).startsWith(followed.entries.toArray(String[]::new));
  }

  @Override
  public void close() {
    thread.shutdown();
    await().atMost(Duration.ofMinutes(4)).until(thread::isTerminated);
  }
}
