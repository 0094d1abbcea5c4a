package io.defradb.connect.source;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.client.NodeClient;
import io.defradb.connect.settings.WorkerFile;
import io.defradb.connect.source.offset.DerivedFeeds;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Reports a task's committed offsets and deliveries to the node, so that the node keeps the feed
 * entries that the task still needs. For the task's thread.
 */
final class ProgressReporter {
  private static final long UNKNOWN = -1;

  private final String readerName;
  private final StoredOffsets offsets;
  private final FirstPositions firstPositions;
  private final DeliveryProgress delivery;
  private final PublicationProgress publications;
  private final Heartbeats heartbeats;
  private final @Nullable HubFailover failover;
  private final boolean isAtLeastOnce = WorkerFile.sendsAtLeastOnce();
  private FeedRetention feedRetention;
  private DerivedFeeds derivedFeeds = DerivedFeeds.NONE;
  private int announcedPartitions;
  private boolean hasSent;

  /** The position of the lease until an offset is stored. It stays before the first record. */
  private long unsentSeq = UNKNOWN;

  private Set<SourcePartition> reported = Set.of();

  ProgressReporter(
      String readerName,
      NodeClient client,
      StoredOffsets offsets,
      FirstPositions firstPositions,
      DeliveryProgress delivery,
      PublicationProgress publications,
      Heartbeats heartbeats,
      @Nullable HubFailover failover) {
    this.readerName = readerName;
    this.offsets = offsets;
    this.firstPositions = firstPositions;
    this.delivery = delivery;
    this.publications = publications;
    this.heartbeats = heartbeats;
    this.failover = failover;
    this.feedRetention = new FeedRetention(readerName, client, System::nanoTime);
  }

  /** Begins the reports of a new plan, at once and possibly at another hub. */
  void restart(NodeClient client, DerivedFeeds planned) {
    derivedFeeds = planned;
    unsentSeq = UNKNOWN;
    feedRetention = new FeedRetention(readerName, client, System::nanoTime);
  }

  /** Reports only the derived IDs, for a task that cannot continue at its offsets. */
  void reportDerivedFeeds(NodeClient client, ResumePlan.Feed feed, DerivedFeeds next)
      throws InterruptedException {
    restart(client, next);
    ObjectNode report = delivery.report(feed, Map.of());
    publications.addTo(report, feed, offsets.of(offsets.read(), feed), Map.of(), next);
    feedRetention.renew(feed.id(), List.of(), 0, report);
  }

  boolean isDue() {
    return feedRetention.isDue();
  }

  /**
   * Tells the node of newly published partitions. A worker that sends at least once can die between
   * a record and its offset, so its records count before they are sent.
   *
   * @param records the records that the task is about to pass to Connect
   */
  void announce(
      List<SourceRecord> records,
      ResumePlan.Feed feed,
      ResumePlan.Feed current,
      FeedStreams streams)
      throws InterruptedException {
    Acknowledgements acknowledgements = publications.acknowledgements();
    hasSent |= !records.isEmpty();
    if (isAtLeastOnce) {
      records.forEach(acknowledgements::notePublished);
    }
    int count = acknowledgements.publishedCount();
    if (count > announcedPartitions
        && !publications.partitions().stream()
            .filter(acknowledgements::hasPublished)
            .allMatch(reported::contains)) {
      renew(feed, current, offsets.of(offsets.read(), feed), streams);
    }
    announcedPartitions = count;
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
    boolean isAwaited = renew(feed, current, committed, streams);
    if (failover != null) {
      failover.releaseOthers(readerName, publications.settings().name());
    }
    List<SourceRecord> records = new ArrayList<>();
    streams
        .positions()
        .forEach((partition, at) -> {
          if (isAwaited
              && !at.equals(committed.get(partition))
              && !delivery.isSent(partition, at)) {
            records.add(heartbeats.record(partition, at));
          }
        });
    return records;
  }

  /** Sends a report, and returns whether the node waits for deliveries. */
  private boolean renew(
      ResumePlan.Feed feed,
      ResumePlan.Feed current,
      Map<SourcePartition, SourceOffset> committed,
      FeedStreams streams)
      throws InterruptedException {
    firstPositions.advance(committed.keySet(), streams);
    Map<SourcePartition, SourceOffset.Streaming> positions = streams.positions();
    ObjectNode report = delivery.report(current, committed);
    reported = publications.addTo(report, current, committed, positions, derivedFeeds);
    streams
        .furthest()
        .ifPresent(
            stream -> report.put("readSeq", stream.readSeq()).put("readTime", stream.readTime()));
    if (!hasSent || unsentSeq == UNKNOWN) {
      unsentSeq =
          positions.values().stream()
              .mapToLong(SourceOffset.Streaming::seq)
              .min()
              .orElse(feed.newest());
    }
    List<SourceOffset> resumed = new ArrayList<>(committed.values());
    if (!resumed.isEmpty()) { // otherwise unsentSeq precedes the kept positions
      resumed.addAll(firstPositions.positions());
    }
    // A node that was copied back rejects a position beyond its end, and the report with it.
    resumed.removeIf(it -> ResumePlan.isSuperseded(it, derivedFeeds));
    return feedRetention.renew(feed.id(), resumed, unsentSeq, report);
  }
}
