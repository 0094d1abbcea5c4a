package io.defradb.connect.source;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.client.DefraClient;
import io.defradb.connect.source.offset.DerivedFeeds;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Reports a task's committed offsets and deliveries to the node, so that the node keeps the feed
 * entries that the task still needs. For the task's thread.
 */
final class ProgressReporter {
  private final String readerName;
  private final StoredOffsets offsets;
  private final DeliveryProgress delivery;
  private final PublicationProgress publications;
  private final Heartbeats heartbeats;
  private final @Nullable HubFailover failover;
  private FeedRetention feedRetention;
  private DerivedFeeds derivedFeeds = DerivedFeeds.NONE;
  private int reportedPartitions;

  ProgressReporter(
      String readerName,
      DefraClient client,
      StoredOffsets offsets,
      DeliveryProgress delivery,
      PublicationProgress publications,
      Heartbeats heartbeats,
      @Nullable HubFailover failover) {
    this.readerName = readerName;
    this.offsets = offsets;
    this.delivery = delivery;
    this.publications = publications;
    this.heartbeats = heartbeats;
    this.failover = failover;
    this.feedRetention = new FeedRetention(readerName, client, System::nanoTime);
  }

  /** Begins the reports of a new plan, at once and possibly at another hub. */
  void restart(DefraClient client, DerivedFeeds planned) {
    derivedFeeds = planned;
    feedRetention = new FeedRetention(readerName, client, System::nanoTime);
  }

  /** Reports only the derived IDs, for a task that cannot continue at its offsets. */
  void reportDerivedFeeds(DefraClient client, ResumePlan.Feed feed, DerivedFeeds next)
      throws InterruptedException {
    restart(client, next);
    ObjectNode report = delivery.report(feed, Map.of());
    publications.addTo(report, offsets.of(offsets.read(), feed), Map.of(), next);
    feedRetention.renew(feed.id(), List.of(), 0, report);
  }

  /** Returns whether a report is due. The node learns early that a partition was published. */
  boolean isDue() {
    return feedRetention.isDue()
        || (publications.acknowledgements().publishedCount() > reportedPartitions
            && feedRetention.allowsEarlyReport());
  }

  /**
   * Reports the committed offsets. If the node waits for them, returns heartbeats for the positions
   * that no event has carried.
   *
   * @param feed the feed as it was planned
   * @param current its latest description
   */
  List<SourceRecord> report(ResumePlan.Feed feed, ResumePlan.Feed current, FeedStreams streams)
      throws InterruptedException {
    Map<SourcePartition, SourceOffset> committed = offsets.of(offsets.read(), feed);
    Map<SourcePartition, SourceOffset.Streaming> positions = streams.positions();
    ObjectNode report = delivery.report(current, committed);
    reportedPartitions = publications.acknowledgements().publishedCount();
    publications.addTo(report, committed, positions, derivedFeeds);
    streams
        .furthest()
        .ifPresent(
            stream -> report.put("readSeq", stream.readSeq()).put("readTime", stream.readTime()));
    long position =
        positions.values().stream()
            .mapToLong(SourceOffset.Streaming::seq)
            .min()
            .orElse(feed.newest());
    boolean isAwaited = feedRetention.renew(feed.id(), committed.values(), position, report);
    if (failover != null) {
      failover.releaseOthers(readerName, publications.settings().name());
    }
    List<SourceRecord> records = new ArrayList<>();
    positions.forEach(
        (partition, at) -> {
          if (isAwaited
              && !at.equals(committed.get(partition))
              && !delivery.isSent(partition, at)) {
            records.add(heartbeats.record(partition, at));
          }
        });
    return records;
  }
}
