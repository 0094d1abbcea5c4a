package io.defradb.connect.source;

import com.fasterxml.jackson.core.JsonParser;
import io.defradb.client.Change;
import io.defradb.client.ChangeQuery;
import io.defradb.client.NodeClient;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks, before the Kafka source resumes, that the DefraDB node's change feed was not rolled back
 * by a restore from a backup. A node that was restored from a backup keeps its feed ID and assigns
 * the same numbers again, so existing readers would skip the new commits.
 */
final class FeedContinuityCheck {
  private FeedContinuityCheck() {}

  /**
   * Checks the latest entry that any partition has seen; if it is unchanged, so are those before
   * it. Offsets of another feed or beyond the end of this one are ignored.
   *
   * @throws DefraException FEED_GONE if its number belongs to another entry
   */
  static void requireSame(NodeClient client, ResumePlan.Feed feed, Collection<SourceOffset> offsets)
      throws InterruptedException {
    SourceOffset.Seen latest = null;
    for (SourceOffset offset : offsets) {
      SourceOffset.Seen seen = seen(offset, feed);
      if (seen != null && (latest == null || seen.seq() > latest.seq())) {
        latest = seen;
      }
    }
    if (latest != null && !isSame(latest, client, feed.id())) {
      throw new DefraException(
          ErrorCode.FEED_GONE,
          "the node was restored from an older backup, and reuses sequence numbers of its feed",
          "Seq",
          latest.seq());
    }
  }

  private static SourceOffset.@Nullable Seen seen(SourceOffset offset, ResumePlan.Feed feed) {
    if (offset instanceof SourceOffset.Streaming at && at.feedId().equals(feed.id())) {
      SourceOffset.Seen seen = at.seen();
      return seen == null || seen.seq() > feed.newest() ? null : seen;
    }
    return null;
  }

  /**
   * Returns whether the entry is unchanged. An entry that the node does not return counts as
   * unchanged, because its document may be hidden now.
   */
  private static boolean isSame(SourceOffset.Seen seen, NodeClient client, String feedId)
      throws InterruptedException {
    var query =
        new ChangeQuery(
            feedId,
            seen.seq() - 1,
            "",
            1,
            Duration.ZERO,
            List.of(),
            0,
            1,
            Set.of(),
            Set.of(),
            Set.of("document", "schema"),
            false,
            Set.of(),
            false,
            "");
    List<Change<Object>> found;
    try {
      found = client.changes(query, FeedContinuityCheck::skip).entries();
    } catch (DefraException e) {
      if (e.code() != ErrorCode.FEED_GONE) {
        throw e;
      }
      return true; // the entry was evicted; the stream fails if it needs evicted entries
    }
    if (found.isEmpty() || found.get(0).seq() != seen.seq()) {
      return true;
    }
    Instant time = found.get(0).time();
    return time == null || SourceOffset.Seen.of(seen.seq(), time).equals(seen);
  }

  private static @Nullable Object skip(String schemaVersionId, JsonParser image)
      throws IOException {
    image.skipChildren();
    return null;
  }
}
