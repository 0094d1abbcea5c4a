package io.defradb.lake;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.connect.consumer.LossWatch;
import io.defradb.connect.consumer.PendingSweeps;
import io.defradb.connect.consumer.SnapshotCoverage;
import io.defradb.connect.consumer.SnapshotMarker;
import io.defradb.connect.consumer.TopicLog;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the records of one topic to the folder of its collection. It stops if records are lost or
 * do not fit, and sweeps after a complete snapshot. Not thread-safe.
 */
final class CollectionWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CollectionWriter.class);

  private final Path folder;
  private final TopicLog log;
  private final WriterOptions options;
  private final Connection duck;
  private final ObjectMapper json = new ObjectMapper();
  private final Map<Integer, Changelog> changelogs = new HashMap<>();
  private final LossWatch losses;
  private final FieldColumns columns;
  private final long startMillis;

  /** The ends of the partitions when the writer learned that a snapshot had ended. */
  private final Map<SnapshotCoverage, Map<Integer, Long>> ends = new HashMap<>();

  private WriterState stored;
  private PendingSweeps sweeps;
  private long offsetBase;
  private long sweepFiles;

  /** Locks the folder, and checks that its offsets belong to the topic. */
  CollectionWriter(
      String topic,
      Path folder,
      TopicLog log,
      WriterOptions options,
      Connection duck,
      InstantSource clock)
      throws IOException, SQLException {
    this.folder = folder;
    this.log = log;
    this.options = options;
    this.duck = duck;
    this.losses = new LossWatch(topic, log, options.acceptsLoss(), clock);
    this.startMillis = clock.millis();
    try {
      Map<String, String> types = changelog(0).typesInFiles();
      for (int partition : Lake.partitions(folder)) {
        changelog(partition);
      }
      stored = WriterState.read(folder, json);
      String name = folder.getFileName().toString();
      columns = new FieldColumns(name, stored.columns(), types, options.newColumns());
      sweeps = options.acceptsLoss() ? stored.sweeps().afterLoss(startMillis) : stored.sweeps();
      offsetBase = stored.offsetBase();
      sweepFiles = stored.sweepFiles();
      if (CollectionFiles.countSweeps(folder) < sweepFiles) {
        LOG.warn(
            "{} has lost a file sweep-*.parquet, so removed documents are current again. Put the"
                + " file back, or delete the source's offsets for a new sweep",
            folder);
      }
      Map<Integer, Long> dated = new HashMap<>(); // A file is written before its state.
      stored.partitions().forEach((partition, at) -> dated.put(partition, at.next() - offsetBase));
      if (!losses.resume(storedProgress(), dated)) {
        offsetBase = changelogs.values().stream().mapToLong(Changelog::next).max().orElse(0);
      }
    } catch (IOException | SQLException | RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Moves each partition past the records without rows, unless its last files are missing. */
  private LossWatch.Progress storedProgress() {
    Map<Integer, Long> offsets = new HashMap<>();
    Map<Integer, Long> readMillis = new HashMap<>();
    changelogs.forEach((partition, changelog) -> {
      WriterState.Position position = stored.partitions().get(partition);
      if (position != null && changelog.written() >= position.written()) {
        changelog.readTo(position.next());
        readMillis.put(partition, position.readMillis());
      }
      if (position != null || changelog.next() > offsetBase) {
        offsets.put(partition, Math.max(0, changelog.next() - offsetBase));
      }
    });
    return new LossWatch.Progress(stored.topicId(), offsets, readMillis);
  }

  /** Begins partitions, and returns the offset in the topic at which to read each of them. */
  Map<Integer, Long> open(Collection<Integer> partitions) throws IOException {
    Map<Integer, Long> starts = losses.open(partitions);
    for (Map.Entry<Integer, Long> start : starts.entrySet()) {
      changelog(start.getKey()).readTo(offsetBase + start.getValue());
    }
    save(positions());
    return starts;
  }

  void add(ConsumerRecord<byte[], byte[]> record) throws IOException, SQLException {
    if (losses.read(record.partition(), record.offset(), record.timestamp())) {
      // The first record of an expired partition can be much younger than the lost ones.
      sweeps = sweeps.afterLoss(Math.min(record.timestamp() - 1, startMillis));
    }
    Changelog changelog = changelog(record.partition());
    long offset = offsetBase + record.offset();
    Change change = null;
    try {
      SnapshotMarker marker = Change.marker(record);
      if (marker == null) {
        change = changelog.parse(offset, record, columns);
      } else {
        sweeps = sweeps.after(marker);
      }
    } catch (LakeException e) {
      if (!options.acceptsLoss()) {
        throw new LakeException(e.getMessage() + ". " + LossWatch.REMEDY, e);
      }
      LOG.warn("Skipping a record: {}", e.getMessage());
      sweeps = sweeps.afterLoss(record.timestamp());
    }
    if (!sweeps.equals(stored.sweeps()) || !columns.columns().equals(stored.columns())) {
      save(stored.partitions()); // The next file moves the position past this record.
    }
    changelog.add(offset, change);
    if (changelog.waiting() >= options.rowsMax()) {
      changelog.finish();
    }
  }

  /** Notes that the consumer has got every record of a partition before {@code position}. */
  void advance(int partition, long position) throws IOException {
    losses.advance(partition, position);
    changelog(partition).readTo(offsetBase + position);
  }

  void checkIfDue() {
    losses.checkIfDue();
  }

  /** Writes the collected rows, and returns the next offset of each partition that had some. */
  Map<Integer, Long> finish() throws IOException, SQLException {
    Map<Integer, Long> offsets = new HashMap<>();
    for (Map.Entry<Integer, Changelog> entry : changelogs.entrySet()) {
      Changelog changelog = entry.getValue();
      long rows = changelog.waiting();
      changelog.finish();
      if (rows > 0) {
        long next = changelog.next() - offsetBase;
        LOG.info(
            "{}, partition {}: {} rows, up to offset {}", folder, entry.getKey(), rows, next - 1);
        offsets.put(entry.getKey(), next);
      }
    }
    save(positions());
    return offsets;
  }

  /** Does the sweeps whose snapshots are completely in the files. Call it after {@link #finish}. */
  void sweep() throws IOException, SQLException {
    ends.keySet().retainAll(sweeps.ended());
    for (SnapshotCoverage snapshot : sweeps.ended()) {
      String reason = sweeps.blockingReason(snapshot, options.sweeps());
      if (!reason.isEmpty()) {
        LOG.warn(
            "{} keeps the documents that the snapshot {} lacks, because {}",
            folder,
            snapshot.id(),
            reason);
      } else if (isRead(snapshot)) {
        long count = Sweep.run(folder, snapshot, options.sweeps(), changelog(0).next() - 1, duck);
        sweepFiles = CollectionFiles.countSweeps(folder);
        LOG.info(
            "{}: removed {} documents that the snapshot {} lacks", folder, count, snapshot.id());
      } else {
        continue;
      }
      sweeps = sweeps.without(snapshot);
      save(stored.partitions());
    }
  }

  /** Returns whether no partition, not even a new one, has unread records of an ended snapshot. */
  private boolean isRead(SnapshotCoverage snapshot) {
    try {
      losses.checkTopicId();
      return log.isRead(ends.computeIfAbsent(snapshot, _ -> log.ends()), losses::next)
          && log.beginnings().entrySet().stream()
              .allMatch(first -> first.getValue() <= losses.next(first.getKey()));
    } catch (KafkaException e) {
      LOG.warn("Asking the broker before a sweep failed and is retried: {}", e.toString());
      return false;
    }
  }

  private Map<Integer, WriterState.Position> positions() throws IOException {
    Map<Integer, WriterState.Position> positions = new HashMap<>();
    for (Map.Entry<Integer, Long> read : losses.progress().readMillis().entrySet()) {
      Changelog changelog = changelog(read.getKey());
      // Collected rows are lost in a crash, so a partition with rows keeps its stored position.
      positions.put(
          read.getKey(),
          changelog.waiting() == 0
              ? new WriterState.Position(changelog.written(), changelog.next(), read.getValue())
              : Objects.requireNonNull(stored.partitions().get(read.getKey())));
    }
    return positions;
  }

  private void save(Map<Integer, WriterState.Position> positions) throws IOException {
    var state =
        new WriterState(
            losses.progress().topicId(),
            offsetBase,
            positions,
            columns.columns(),
            sweeps,
            sweepFiles);
    if (!state.equals(stored)) {
      state.write(folder, json);
      stored = state;
    }
  }

  private Changelog changelog(int partition) throws IOException {
    Changelog changelog = changelogs.get(partition);
    if (changelog == null) {
      changelog = new Changelog(folder.resolve(Lake.PARTITION + partition), duck, json);
      changelogs.put(partition, changelog);
    }
    return changelog;
  }

  @Override
  public void close() throws IOException {
    for (Changelog changelog : changelogs.values()) {
      changelog.close();
    }
  }
}
