package io.defradb.connect.source;

import io.defradb.client.DefraClient;
import io.defradb.connect.source.metrics.SourceMetrics;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.record.EventMapper;
import io.defradb.connect.source.record.RowReader;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.settings.SourceSettings.OutputFormat;
import io.defradb.connect.source.snapshot.InitialSnapshots;
import io.defradb.connect.source.snapshot.PartitionSnapshot;
import io.defradb.connect.source.snapshot.SnapshotProgress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the initial snapshots of a task's partitions, reports their progress, and passes each
 * finished partition to the {@link FeedStreams}. For the task's thread.
 */
final class SnapshotStage implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotStage.class);

  private final SourceSettings settings;
  private final Supplier<EventMapper> mappers;
  private final RowReader rows;
  private final FeedStreams streams;
  private final SnapshotProgress progress;
  private final SourceMetrics metrics;
  private final InitialSnapshots snapshots;

  SnapshotStage(
      SourceSettings settings,
      Supplier<EventMapper> mappers,
      RowReader rows,
      FeedStreams streams,
      SnapshotProgress progress,
      SourceMetrics metrics) {
    this.settings = settings;
    this.mappers = mappers;
    this.rows = rows;
    this.streams = streams;
    this.progress = progress;
    this.metrics = metrics;
    this.snapshots = new InitialSnapshots(settings, progress::initialInProgress);
  }

  void add(
      DefraClient client,
      ResumePlan.Feed feed,
      SourcePartition partition,
      SourceOffset.Snapshotting from) {
    EventMapper own = mappers.get();
    own.setFeedPartial(feed.isPartial());
    String matching = settings.start().narrow(settings.filter().matching(), partition.collection());
    snapshots.add(
        new PartitionSnapshot(
            client, own, rows, settings.filter().withMatching(matching), partition, from));
    if (!from.parts().isEmpty()) {
      LOG.info("Resuming the snapshot of {}", partition);
    }
  }

  boolean isEmpty() {
    return snapshots.isEmpty();
  }

  /** Reports that the added snapshots begin. */
  void begin(String feedId) {
    progress.initialStarted(feedId, snapshots.sourcePartitions());
  }

  /** Returns the next records; {@code null} if none arrived in time. */
  @Nullable List<SourceRecord> poll(Duration wait) throws InterruptedException {
    InitialSnapshots.Batch batch = snapshots.poll(wait);
    if (batch == null) {
      return null;
    }
    SourcePartition partition = batch.sourcePartition();
    batch.records().forEach(record -> countRead(partition, record));
    metrics.snapshot().batchRead();
    SourceOffset.Streaming end = batch.end();
    if (end != null) {
      streams.add(partition, end);
      progress.initialDone(partition, isEmpty());
    }
    return batch.records();
  }

  private void countRead(SourcePartition partition, SourceRecord record) {
    boolean isTombstone = record.value() == null && settings.format() == OutputFormat.ENVELOPE;
    if (!isTombstone) { // otherwise its document was already counted
      metrics
          .snapshot()
          .read(partition.collection(), Objects.requireNonNull(EventMapper.docId(record)));
    }
  }

  /** Discards all snapshots; others may be added. */
  @Override
  public void close() {
    snapshots.close();
  }
}
