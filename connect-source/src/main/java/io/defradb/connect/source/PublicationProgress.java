package io.defradb.connect.source;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.connect.source.offset.DerivedFeeds;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.settings.SourceSettings;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells the node which shards a task has published, and up to where it has published their
 * erasures. The node keeps that beyond the task's offsets and lease. For the task's thread.
 */
record PublicationProgress(
    SourceSettings settings,
    List<SourcePartition> partitions,
    DeliveryProgress delivery,
    Acknowledgements acknowledgements) {
  private static final long UNPUBLISHED = -1;

  /**
   * Adds the field {@code publication} to the collections of a delivery report, and returns the
   * published partitions.
   *
   * @param positions of the partitions that have finished their snapshots
   */
  Set<SourcePartition> addTo(
      ObjectNode report,
      ResumePlan.Feed feed,
      Map<SourcePartition, SourceOffset> committed,
      Map<SourcePartition, SourceOffset.Streaming> positions,
      DerivedFeeds derivedFeeds) {
    Map<SourcePartition, SourceOffset> sent = delivery.lastSent(partitions);
    Set<SourcePartition> published = new HashSet<>();
    for (SourcePartition partition : partitions) {
      SourceOffset stored = committed.get(partition);
      if (stored == null
          && !acknowledgements.hasPublished(partition)
          && !feed.stateOf(partition).hasPublished(partition)) {
        continue;
      }
      ObjectNode publication = publication(settings, report, partition.collection());
      SourceOffset.Streaming position = positions.get(partition);
      publication
          .withArrayProperty("erasedThrough")
          .set(
              partition.shard(),
              position == null ? 0 : erasedThrough(stored, sent.get(partition), position));
      publication.put("derivedFeeds", derivedFeeds.toText());
      if (Stream.of(stored, sent.get(partition), position)
          .anyMatch(it -> it != null && it.lineage().hasEvicted())) {
        publication.put("evicted", true);
      }
      published.add(partition);
    }
    return published;
  }

  /**
   * Returns the publication of a collection in a report, in which no shard is published at first.
   */
  static ObjectNode publication(SourceSettings settings, ObjectNode report, String collection) {
    ObjectNode publication =
        report
            .withObjectProperty("collections")
            .withObjectProperty(collection)
            .withObjectProperty("publication");
    if (publication.isEmpty()) {
      publication
          .put("topic", settings.topic(collection))
          .put("addressing", settings.omissions().addressing())
          .put("obstacle", settings.omissions().ofErasures(collection));
      for (int shard = 0; shard < settings.shards(); shard++) {
        publication.withArrayProperty("erasedThrough").add(UNPUBLISHED);
      }
    }
    return publication;
  }

  private static long erasedThrough(
      @Nullable SourceOffset stored, @Nullable SourceOffset sent, SourceOffset.Streaming position) {
    if (sent == null || sent.equals(stored)) { // no record is on its way
      return position.seq();
    }
    return stored instanceof SourceOffset.Streaming at
            && at.lineage().isSealed()
            && at.publishedFeedId().equals(position.publishedFeedId())
        ? Math.min(at.seq(), position.seq())
        : 0;
  }
}
