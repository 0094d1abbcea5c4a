package io.defradb.connect.source.snapshot;

import static io.defradb.connect.source.notification.Notification.INCREMENTAL_SNAPSHOT;
import static io.defradb.connect.source.notification.Notification.INITIAL_SNAPSHOT;

import io.defradb.connect.source.metrics.SnapshotMetrics;
import io.defradb.connect.source.notification.Notifications;
import io.defradb.connect.source.offset.SourcePartition;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the progress of the Kafka source's initial and incremental snapshots as log lines,
 * notifications and metrics. For the task's thread.
 */
public final class SnapshotProgress {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotProgress.class);
  private static final String NONE = "<none>";

  private final Notifications notifications;
  private final SnapshotMetrics metrics;
  private String incrementalId = NONE;
  private String initialId = NONE;

  public SnapshotProgress(Notifications notifications, SnapshotMetrics metrics) {
    this.notifications = notifications;
    this.metrics = metrics;
  }

  /**
   * @param id ID of this snapshot in notifications
   */
  public void initialStarted(String id, Collection<SourcePartition> sourcePartitions) {
    LOG.info("Starting the snapshot of {}", names(sourcePartitions));
    initialId = id;
    metrics.began(sourcePartitions.size());
    notifications.send(
        id, INITIAL_SNAPSHOT, "STARTED", Map.of("data_collections", names(sourcePartitions)));
  }

  public void initialSkipped(String id) {
    metrics.skipped();
    notifications.send(id, INITIAL_SNAPSHOT, "SKIPPED", Map.of());
  }

  public void initialInProgress(SourcePartition sourcePartition) {
    notifications.send(
        initialId,
        INITIAL_SNAPSHOT,
        "IN_PROGRESS",
        Map.of(
            "current_collection_in_progress",
            sourcePartition.collection(),
            "shard",
            shard(sourcePartition)));
  }

  /**
   * @param isAll whether this was the last one
   */
  public void initialDone(SourcePartition sourcePartition, boolean isAll) {
    LOG.info("The snapshot of {} is complete", sourcePartition);
    metrics.partitionCompleted();
    notifications.send(
        initialId, INITIAL_SNAPSHOT, "TABLE_SCAN_COMPLETED", scanned(sourcePartition));
    if (isAll) {
      notifications.send(initialId, INITIAL_SNAPSHOT, "COMPLETED", Map.of());
    }
  }

  public void initialAborted() {
    metrics.aborted();
    notifications.send(initialId, INITIAL_SNAPSHOT, "ABORTED", Map.of());
  }

  void incrementalStarted(String id, Collection<SourcePartition> sourcePartitions) {
    LOG.info(
        "Starting an incremental snapshot of {}, requested by signal {}",
        names(sourcePartitions),
        id);
    incrementalId = id.isEmpty() ? NONE : id;
    metrics.began(sourcePartitions.size());
    notifications.send(
        incrementalId,
        INCREMENTAL_SNAPSHOT,
        "STARTED",
        Map.of("data_collections", names(sourcePartitions)));
  }

  void incrementalResumed(SourcePartition sourcePartition, String lastDocId) {
    LOG.info("Resuming the incremental snapshot of {} after {}", sourcePartition, lastDocId);
    metrics.resumed();
    notifications.send(
        incrementalId,
        INCREMENTAL_SNAPSHOT,
        "RESUMED",
        Map.of("data_collections", sourcePartition.collection(), "last_processed_key", lastDocId));
  }

  void incrementalStopped(Collection<SourcePartition> sourcePartitions) {
    LOG.info("Stopped the incremental snapshots of {}", names(sourcePartitions));
    metrics.aborted();
    notifications.send(
        incrementalId,
        INCREMENTAL_SNAPSHOT,
        "ABORTED",
        Map.of("data_collections", names(sourcePartitions)));
  }

  void paused() {
    metrics.paused(true);
    notifications.send(incrementalId, INCREMENTAL_SNAPSHOT, "PAUSED", Map.of());
  }

  void resumed() {
    metrics.paused(false);
    notifications.send(incrementalId, INCREMENTAL_SNAPSHOT, "RESUMED", Map.of());
  }

  void read(SourcePartition sourcePartition, String docId) {
    metrics.read(sourcePartition.collection(), docId);
  }

  void chunkRead(SourcePartition sourcePartition, String lastDocId) {
    metrics.chunkRead(lastDocId);
    notifications.send(
        incrementalId,
        INCREMENTAL_SNAPSHOT,
        "IN_PROGRESS",
        Map.of(
            "current_collection_in_progress",
            sourcePartition.collection(),
            "last_processed_key",
            lastDocId,
            "shard",
            shard(sourcePartition)));
  }

  void incrementalDone(SourcePartition sourcePartition, boolean isAll) {
    LOG.info("The incremental snapshot of {} is complete", sourcePartition);
    metrics.partitionCompleted();
    notifications.send(
        incrementalId, INCREMENTAL_SNAPSHOT, "TABLE_SCAN_COMPLETED", scanned(sourcePartition));
    if (isAll) {
      notifications.send(incrementalId, INCREMENTAL_SNAPSHOT, "COMPLETED", Map.of());
    }
  }

  private Map<String, String> scanned(SourcePartition sourcePartition) {
    return Map.of(
        "scanned_collection",
        sourcePartition.collection(),
        "shard",
        shard(sourcePartition),
        "total_rows_scanned",
        String.valueOf(metrics.rows(sourcePartition.collection())),
        "status",
        "SUCCEEDED");
  }

  private static String shard(SourcePartition sourcePartition) {
    return sourcePartition.shard() + "/" + sourcePartition.shards();
  }

  private static String names(Collection<SourcePartition> sourcePartitions) {
    return sourcePartitions.stream()
        .map(SourcePartition::collection)
        .distinct()
        .collect(Collectors.joining(","));
  }
}
