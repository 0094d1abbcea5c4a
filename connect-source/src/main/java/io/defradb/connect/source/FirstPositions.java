package io.defradb.connect.source;

import io.defradb.client.NodeClient;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.settings.SourceSettings.SnapshotMode;
import io.defradb.error.DefraException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the position of a partition at the node, or at all hubs, until Connect has an offset for
 * it. Connect stores an offset only with a record that reaches Kafka, and a record for that purpose
 * would have to pass the user's transforms and need a topic. For the task's thread.
 */
final class FirstPositions {
  private static final Logger LOG = LoggerFactory.getLogger(FirstPositions.class);

  private final SourceSettings settings;
  private final List<SourcePartition> partitions;
  private final NodeClient client;
  private final @Nullable HubFailover failover;
  private final DroppedRecords dropped;
  private final PositionMarks marks;

  /** The partitions for whose documents Connect has no offset. */
  private final Set<SourcePartition> withoutOffset = new HashSet<>();

  /** The partitions without an offset that have had no position since the last plan. */
  private final Set<SourcePartition> starting = new HashSet<>();

  private final Set<SourcePartition> unwritten = new HashSet<>();

  /** The response of a node that keeps no marks for this connector. */
  private @Nullable DefraException refusal;

  FirstPositions(
      SourceSettings settings,
      List<SourcePartition> partitions,
      NodeClient client,
      @Nullable HubFailover failover,
      DroppedRecords dropped) {
    this.settings = settings;
    this.partitions = partitions;
    this.client = client;
    this.failover = failover;
    this.dropped = dropped;
    this.marks = new PositionMarks(settings);
  }

  /** Begins a plan. Returns Connect's offsets, and the kept positions of the other partitions. */
  Map<SourcePartition, SourceOffset> addTo(Map<SourcePartition, SourceOffset> inConnect)
      throws InterruptedException {
    refusal = null;
    for (NodeClient node : failover == null ? List.of(client) : failover.requireResponding()) {
      try {
        marks.read(node);
      } catch (DefraException e) {
        if (e.code().category().isRetryable()) {
          throw e;
        }
        refusal = e;
      }
    }
    withoutOffset.clear();
    if (settings.snapshotMode() != SnapshotMode.SINCE) { // its settings are its first position
      partitions.stream()
          .filter(it -> inConnect.keySet().stream().noneMatch(it::overlaps))
          .forEach(withoutOffset::add);
    }
    starting.clear();
    starting.addAll(withoutOffset);
    Map<SourcePartition, SourceOffset> all = marks.positions();
    all.keySet().removeIf(it -> !settings.collections().contains(it.collection()));
    all.putAll(inConnect);
    return all;
  }

  /** Returns whether the position of a partition is kept without a record. */
  boolean keeps(SourcePartition partition) {
    return refusal == null && withoutOffset.contains(partition);
  }

  /** Returns the kept positions, at which the partitions without an offset would resume. */
  List<SourceOffset> positions() {
    Map<SourcePartition, SourceOffset> kept = marks.positions();
    kept.keySet().removeIf(it -> !keeps(it));
    return List.copyOf(kept.values());
  }

  /** Stores the positions of the partitions that have just become ready for streaming. */
  void storeNew(FeedStreams streams) throws InterruptedException {
    if (starting.isEmpty()) {
      return;
    }
    Map<SourcePartition, SourceOffset.Streaming> reached = storable(starting, streams.positions());
    if (!starting.removeAll(reached.keySet())) {
      return;
    }
    if (refusal == null) {
      store(reached);
    } else if (settings.heartbeat().isZero()) {
      LOG.warn(
          "{} has no offset, and the node does not keep its position, so changes during a stop can be missed. Give the connector the permission feed-consume, or set heartbeat.interval.ms: {}",
          reached.keySet(),
          refusal.getMessage());
    }
  }

  /** Advances the kept positions, and removes those that an offset has replaced. */
  void advance(Set<SourcePartition> committed, FeedStreams streams) throws InterruptedException {
    withoutOffset.removeAll(committed);
    starting.removeAll(committed);
    if (refusal != null) {
      return;
    }
    for (SourcePartition partition : committed) {
      if (marks.remove(partition)) {
        unwritten.add(partition);
      }
    }
    store(storable(withoutOffset, streams.positions()));
  }

  /** Returns the positions at which a restart would skip no record and repeat none. */
  private Map<SourcePartition, SourceOffset.Streaming> storable(
      Set<SourcePartition> wanted, Map<SourcePartition, SourceOffset.Streaming> positions) {
    Map<SourcePartition, SourceOffset.Streaming> storable = new HashMap<>(positions);
    storable.keySet().removeIf(it -> !wanted.contains(it) || !dropped.areAllDropped(it));
    return storable;
  }

  private void store(Map<SourcePartition, SourceOffset.Streaming> positions)
      throws InterruptedException {
    positions.forEach(marks::put);
    unwritten.addAll(positions.keySet());
    if (unwritten.isEmpty()) {
      return;
    }
    boolean isWritten = false;
    for (NodeClient node : failover == null ? List.of(client) : failover.responding()) {
      try {
        marks.write(node, unwritten);
        isWritten = true;
      } catch (DefraException e) {
        LOG.warn(
            "Cannot store the position of {} at the node, trying again with the next report: {}",
            unwritten,
            e.getMessage());
      }
    }
    if (isWritten) {
      unwritten.clear();
    }
  }
}
