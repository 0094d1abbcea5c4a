package io.defradb.connect.source;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.client.NodeClient;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Finds the position in a node's feed at which a time begins, by a binary search over the times at
 * which the node has applied the changes of some collections.
 */
record StartTime(NodeClient client, List<String> collections, Instant time) {
  /**
   * Returns the sequence number before the first change that was applied at the time or later.
   *
   * @throws ConnectException if the time lies ahead, or if the node may have removed such a change
   */
  long position() throws InterruptedException {
    JsonNode info = client.changesInfo();
    if (time.isAfter(Instant.parse(info.path("time").asText()))) {
      throw failure("is later than the node's clock, " + info.path("time").asText());
    }
    long low = 1; // position 0 would skip removed entries, and the first entry adds a type
    long high = info.path("newestSeq").asLong();
    long position = high;
    boolean isComplete = true; // whether nothing was removed right before low
    while (low < high) {
      long middle = (low + high) >>> 1;
      try {
        JsonNode next = firstAfter(info.path("feedId").asText(), middle);
        if (next.isMissingNode()) {
          high = middle;
        } else if (Instant.parse(next.path("time").asText()).isBefore(time)) {
          low = Math.min(high, next.path("seq").asLong());
          isComplete = true;
        } else {
          high = middle;
          position = next.path("txn").path("id").asLong() - 1;
        }
      } catch (DefraException e) {
        if (e.code() != ErrorCode.FEED_GONE) {
          throw e;
        }
        low = middle + 1;
        isComplete = false;
      }
    }
    if (!isComplete) {
      throw failure(
          "may be earlier than changes that the node has removed. Choose a later time, or take a snapshot");
    }
    return position;
  }

  /** Returns the first change after a sequence number; a missing node if there is none. */
  private JsonNode firstAfter(String feedId, long seq) throws InterruptedException {
    String query =
        "/changes?limit=1&detail=brief&feedId="
            + NodeClient.encode(feedId)
            + "&collections="
            + String.join(",", collections);
    JsonNode page;
    long since = seq;
    do {
      page = client.call("GET", query + "&since=" + since, null);
      since = page.path("lastSeq").asLong();
    } while (page.path("results").isEmpty() && since < page.path("newestSeq").asLong());
    return page.path("results").path(0);
  }

  private ConnectException failure(String clause) {
    return new ConnectException("snapshot.since.timestamp " + time + " " + clause + ".");
  }
}
