package io.defradb.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists the commit CIDs of a document with a long history, so that the target node of {@code
 * defradb migrate} can fetch these commits in parallel. Otherwise each commit costs a round trip.
 */
record LongHistories(NodeApi source) {
  /** The length up to which commits are fetched one by one. */
  private static final long SHORT_MAX = 8;

  private static final int PART_MAX = 5_000;

  /**
   * Returns the newest commit of each part into which a history is split, oldest part first. The
   * last one is the head itself.
   */
  List<String> parts(Head head) {
    List<String> newest = new ArrayList<>(List.of(head.cid()));
    Head last = head;
    while (last.height() > PART_MAX) {
      Head lowest = last;
      for (JsonNode commit : commits(last.cid())) {
        Head next = Head.of(commit);
        lowest = next.height() < lowest.height() ? next : lowest;
      }
      if (lowest.equals(last)) {
        break;
      }
      newest.addFirst(lowest.cid());
      last = lowest;
    }
    return newest;
  }

  /** Returns the CIDs of the commits in a part. */
  List<String> below(String newest, long height) {
    List<String> cids = new ArrayList<>();
    if (height > SHORT_MAX) {
      commits(newest).forEach(commit -> cids.add(commit.path("cid").asText()));
    }
    return cids;
  }

  private JsonNode commits(String cid) {
    return source
        .graphql("{commits(cid:\"" + cid + "\",depth:" + PART_MAX + ")" + Head.FIELDS + "}")
        .path("commits");
  }
}
