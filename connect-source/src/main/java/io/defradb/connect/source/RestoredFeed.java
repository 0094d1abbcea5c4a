package io.defradb.connect.source;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.source.offset.Revision;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves offsets into the feed of a node that {@code defradb backup restore} has made. That feed
 * equals the earlier one up to the end of the backup.
 *
 * @param origins by the ID of an earlier feed, the last sequence number that both feeds share
 */
record RestoredFeed(String id, Map<String, Long> origins) {
  private static final Logger LOG = LoggerFactory.getLogger(RestoredFeed.class);

  /** Parses the response of {@code GET /changes/info}. */
  static RestoredFeed parse(JsonNode info) {
    Map<String, Long> origins = new HashMap<>();
    info.path("restoredFrom")
        .properties()
        .forEach(origin -> origins.put(origin.getKey(), origin.getValue().asLong()));
    return new RestoredFeed(info.path("feedId").asText(), origins);
  }

  boolean continues(String feedId) {
    return origins.containsKey(feedId);
  }

  /**
   * Returns the offsets, with those of earlier feeds moved into this feed.
   *
   * @param sent the last offsets that this task has passed to Connect
   * @param canSnapshot whether an offset beyond the backup stays, and so causes a new snapshot
   */
  Map<SourcePartition, SourceOffset> translate(
      Map<SourcePartition, SourceOffset> stored,
      Map<SourcePartition, SourceOffset> sent,
      boolean canSnapshot) {
    Map<SourcePartition, SourceOffset> offsets = new HashMap<>(stored);
    sent.forEach(
        (partition, offset) -> {
          if (continues(offset.feedId())) {
            offsets.put(partition, offset);
          }
        });
    offsets.replaceAll((partition, offset) -> translate(partition, offset, canSnapshot));
    return offsets;
  }

  /**
   * Returns an offset that was translated from another hub. If the hubs were last compared before
   * this hub's backup, the topic may have changes that no hub has any more.
   */
  SourceOffset afterSwitch(SourceOffset former, SourceOffset translated) {
    boolean isCovered = former.lastSeq() <= origins.getOrDefault(former.feedId(), -1L);
    boolean isSwitched = !former.feedId().equals(id) && translated.feedId().equals(id);
    return isSwitched
            && !isCovered
            && origins.values().stream().anyMatch(end -> translated.lastSeq() <= end)
        ? translated.with(translated.lineage().with(Revision.OUTDATED))
        : translated;
  }

  private SourceOffset translate(
      SourcePartition partition, SourceOffset offset, boolean canSnapshot) {
    Long end = origins.get(offset.feedId());
    if (end == null) {
      return offset;
    }
    boolean isInTransaction = offset instanceof SourceOffset.Streaming at && at.index() > 0;
    if (offset.lastSeq() <= end && !(isInTransaction && offset.lastSeq() == end)) {
      return offset.inFeed(id);
    }
    if (canSnapshot) {
      return offset;
    }
    LOG.warn(
        "The node was restored from a backup that ends at seq {}, and {} was read up to {}."
            + " Continuing after the backup. Kafka has changes that the node has lost, and gets"
            + " them again if they return",
        end,
        partition,
        offset.lastSeq());
    SourceOffset moved = offset.translated(id, seq -> Math.min(seq, end));
    return moved.with(moved.lineage().with(Revision.OUTDATED));
  }
}
