package io.defradb.connect.source;

import io.defradb.client.NodeClient;
import io.defradb.connect.source.filter.CollectionFilters;
import io.defradb.connect.source.metrics.SourceMetrics;
import io.defradb.connect.source.offset.Revision;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.record.EventMapper;
import io.defradb.connect.source.record.RowReader;
import io.defradb.connect.source.record.SnapshotMarkers;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.settings.SourceSettings.OutputFormat;
import io.defradb.connect.source.snapshot.EmptySnapshot;
import io.defradb.connect.source.snapshot.InitialSnapshots;
import io.defradb.connect.source.snapshot.PartitionRead;
import io.defradb.connect.source.snapshot.PartitionSnapshot;
import io.defradb.connect.source.snapshot.RemovalReplay;
import io.defradb.connect.source.snapshot.SnapshotLines;
import io.defradb.connect.source.snapshot.SnapshotProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the initial snapshots of a task's partitions, reports their progress, and passes each
 * finished partition to the {@link FeedStreams}. A complete snapshot ends only when Connect has
 * acknowledged its records, because they go to other partitions of the topic than its markers. For
 * the task's thread.
 */
final class SnapshotStage implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotStage.class);

  private static final Duration ACKNOWLEDGEMENT_WAIT = Duration.ofMillis(10);

  private final SourceSettings settings;
  private final Supplier<NodeClient> client;
  private final FeedInfoReader infos;
  private final Supplier<EventMapper> mappers;
  private final RowReader rows;
  private final FeedStreams streams;
  private final Acknowledgements acknowledgements;
  private final SnapshotProgress progress;
  private final SourceMetrics metrics;
  private final InitialSnapshots snapshots;
  private final Map<SourcePartition, Ending> endings = new LinkedHashMap<>();

  /** A snapshot of which only the last marker is missing. */
  private record Ending(SourceOffset.Mark mark, SourceOffset.Streaming offset) {}

  SnapshotStage(
      SourceSettings settings,
      Supplier<NodeClient> client,
      FeedInfoReader infos,
      Supplier<EventMapper> mappers,
      RowReader rows,
      FeedStreams streams,
      Acknowledgements acknowledgements,
      SnapshotProgress progress,
      SourceMetrics metrics) {
    this.settings = settings;
    this.client = client;
    this.infos = infos;
    this.mappers = mappers;
    this.rows = rows;
    this.streams = streams;
    this.acknowledgements = acknowledgements;
    this.progress = progress;
    this.metrics = metrics;
    this.snapshots = new InitialSnapshots(settings, progress::initialInProgress);
  }

  /**
   * Returns whether a consumer may remove the documents that a snapshot of a partition lacks. Its
   * copy may be the only one, so every doubt counts against that.
   */
  boolean canBeComplete(ResumePlan.Feed feed, SourcePartition partition, SourceOffset offset) {
    String collection = partition.collection();
    String topic = settings.topic(collection);
    CollectionState state = feed.stateOf(partition);
    return SnapshotMarkers.areSent(settings, collection)
        && feed.id().equals(offset.feedId())
        && !offset.lineage().hasEvicted()
        && !state.evicts()
        && !state.hidesDocuments()
        && settings.omissions().ofDocuments(collection).isEmpty()
        && !settings.omissions().mayMixTopics()
        && !settings.omissions().dropsMarkers()
        && settings.collections().stream().map(settings::topic).filter(topic::equals).count() == 1;
  }

  void add(ResumePlan.Feed feed, SourcePartition partition, SourceOffset.Snapshotting from) {
    boolean isMarked =
        from.isRepeated() && SnapshotMarkers.areSent(settings, partition.collection());
    add(
        new PartitionSnapshot(
            lines(partition),
            mapper(feed),
            isMarked ? markers(feed) : null,
            isMarked && canBeComplete(feed, partition, from),
            from));
    if (from.isRepeated()
        && CollectionFilters.of(settings.start().filters(), partition.collection()).isPresent()) {
      LOG.warn(
          "The repeated snapshot of {} omits the documents outside snapshot.filter, even if they have changed. The signal execute-snapshot sends them",
          partition);
    }
    if (!from.parts().isEmpty()) {
      LOG.info("Resuming the snapshot of {}", partition);
    }
  }

  /** Adds the snapshot of a dropped collection, after which the stream continues at {@code at}. */
  void addEmpty(ResumePlan.Feed feed, SourcePartition partition, SourceOffset.Streaming at) {
    add(
        new EmptySnapshot(
            markers(feed),
            partition,
            at,
            at.with(at.lineage().with(feed.stateOf(partition).revision()))));
  }

  /** Adds a partition that sends earlier removals, and is then streamed from {@code at}. */
  void addReplay(
      ResumePlan.Feed feed,
      SourcePartition partition,
      SourceOffset.Streaming at,
      boolean hasDeletes) {
    long sweptAt = at.lineage().sweptAt();
    // Compaction lets repeated events replace the records of a snapshot, whose end would then
    // remove their rows. So that end is withdrawn, and the snapshot follows the events again.
    boolean isWithdrawn =
        at.seq() < sweptAt && SnapshotMarkers.areSent(settings, partition.collection());
    add(
        new RemovalReplay(
            lines(partition),
            mapper(feed),
            isWithdrawn ? at.with(at.lineage().with(Revision.OUTDATED)) : at,
            hasDeletes,
            isWithdrawn ? markers(feed) : null));
  }

  private void add(PartitionRead read) {
    acknowledgements.forget(read.sourcePartition());
    snapshots.add(read);
  }

  private SnapshotLines lines(SourcePartition partition) {
    return new SnapshotLines(client.get(), rows, settings, partition);
  }

  private EventMapper mapper(ResumePlan.Feed feed) {
    EventMapper own = mappers.get();
    own.setFeedPartial(feed.isPartial());
    return own;
  }

  private SnapshotMarkers markers(ResumePlan.Feed feed) {
    return new SnapshotMarkers(settings, mapper(feed), feed.restored().origins().keySet());
  }

  boolean isEmpty() {
    return snapshots.isEmpty() && endings.isEmpty();
  }

  /** Reports that the added snapshots begin. */
  void begin(String feedId) {
    progress.initialStarted(feedId, snapshots.sourcePartitions());
  }

  /**
   * Returns the next records; {@code null} if none arrived in time.
   *
   * @param feed the feed that the snapshots belong to
   */
  @Nullable List<SourceRecord> poll(ResumePlan.Feed feed, Duration wait)
      throws InterruptedException {
    List<SourceRecord> markers = endAcknowledged(feed);
    if (!markers.isEmpty()) {
      return markers;
    }
    InitialSnapshots.Batch batch =
        snapshots.poll(endings.isEmpty() || wait.isZero() ? wait : ACKNOWLEDGEMENT_WAIT);
    if (batch == null) {
      return null;
    }
    SourcePartition partition = batch.sourcePartition();
    batch.records().forEach(record -> countRead(partition, record));
    metrics.snapshot().batchRead();
    SourceOffset.Mark mark = batch.mark();
    SourceOffset.Streaming end = batch.end();
    // A worker that sends exactly once never acknowledges a batch that its transforms drop whole.
    // Such transforms make a snapshot incomplete, and no consumer removes rows at its end.
    if (mark != null && mark.isComplete()) {
      String topic = settings.topic(partition.collection());
      acknowledgements.await(
          batch.records().stream().filter(record -> record.topic().equals(topic)).toList());
    }
    if (end != null && mark != null) {
      endings.put(partition, new Ending(mark, end));
    } else if (end != null) {
      finish(partition, end);
    }
    return batch.records();
  }

  private List<SourceRecord> endAcknowledged(ResumePlan.Feed feed) throws InterruptedException {
    List<SourcePartition> due =
        endings.keySet().stream().filter(acknowledgements::areAllAcknowledged).toList();
    if (due.isEmpty()) {
      return List.of();
    }
    ResumePlan.Feed current = infos.read(client.get()); // evictions may have begun since the plan
    List<SourceRecord> records = new ArrayList<>();
    for (SourcePartition partition : due) {
      Ending ending = Objects.requireNonNull(endings.remove(partition));
      SourceOffset.Mark mark =
          ending.mark().completeIf(canBeComplete(current, partition, ending.offset()));
      SourceOffset.Streaming end = ending.offset().with(ending.offset().lineage().after(mark));
      records.addAll(markers(feed).end(partition, mark, end));
      acknowledgements.forget(partition);
      finish(partition, end);
    }
    return records;
  }

  private void finish(SourcePartition partition, SourceOffset.Streaming end) {
    streams.add(partition, end);
    progress.initialDone(partition, isEmpty());
  }

  private void countRead(SourcePartition partition, SourceRecord record) {
    boolean isTombstone = record.value() == null && settings.format() == OutputFormat.ENVELOPE;
    if (!isTombstone && !SnapshotMarkers.isMarker(record)) { // a delete event was already counted
      metrics
          .snapshot()
          .read(partition.collection(), Objects.requireNonNull(EventMapper.docId(record)));
    }
  }

  /** Discards all snapshots; others may be added. */
  @Override
  public void close() {
    snapshots.close();
    endings.clear();
  }
}
