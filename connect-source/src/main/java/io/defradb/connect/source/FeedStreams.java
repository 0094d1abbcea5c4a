package io.defradb.connect.source;

import io.defradb.connect.source.metrics.SourceMetrics;
import io.defradb.connect.source.offset.Lineage;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.settings.SourceSettings.SnapshotMode;
import io.defradb.connect.source.snapshot.IncrementalSnapshots;
import io.defradb.connect.source.snapshot.ResentDocuments;
import io.defradb.connect.source.stream.PageArrivalSignal;
import io.defradb.connect.source.stream.RequestFailures;
import io.defradb.connect.source.stream.ShardStream;
import io.defradb.error.DefraException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Streams the change feed of a task's partitions, with one {@link ShardStream} per shard. It adds
 * heartbeats and the records of incremental snapshots, which signals request. For the task's
 * thread.
 */
final class FeedStreams implements AutoCloseable {
  private final SourceSettings settings;
  private final Factory factory;
  private final IncrementalSnapshots incremental;
  private final ResentDocuments resent;
  private final Heartbeats heartbeats;
  private final SourceMetrics metrics;
  private final KafkaTransactions transactions;
  private final SignalProcessor signalProcessor;
  private final RequestFailures incrementalBackoff;
  private final PageArrivalSignal pageArrivalSignal = new PageArrivalSignal();
  private final List<ShardStream> streams = new ArrayList<>();

  /** The positions at which partitions were ready for streaming. Open streams are further. */
  private final Map<SourcePartition, SourceOffset.Streaming> ready = new HashMap<>();

  private long incrementalAgainAt = System.nanoTime();

  /** Opens the stream of one shard. */
  @FunctionalInterface
  interface Factory {
    ShardStream open(PageArrivalSignal signal, Map<SourcePartition, SourceOffset.Streaming> from);
  }

  FeedStreams(
      SourceSettings settings,
      List<Integer> shards,
      List<SourcePartition> sourcePartitions,
      Factory factory,
      IncrementalSnapshots incremental,
      ResentDocuments resent,
      Heartbeats heartbeats,
      SourceMetrics metrics,
      KafkaTransactions transactions) {
    this.settings = settings;
    this.factory = factory;
    this.incremental = incremental;
    this.resent = resent;
    this.heartbeats = heartbeats;
    this.metrics = metrics;
    this.transactions = transactions;
    this.incrementalBackoff = new RequestFailures("an incremental snapshot", settings.limits());
    this.signalProcessor =
        new SignalProcessor(
            settings, shards, sourcePartitions, incremental, this::noteIncremental, resent);
  }

  /** Adds a partition, which is streamed from the next {@link #open} on. */
  void add(SourcePartition sourcePartition, SourceOffset.Streaming from) {
    ready.put(sourcePartition, from);
  }

  boolean isOpen() {
    return !streams.isEmpty();
  }

  /** Returns whether a partition was added that is not streamed yet. */
  boolean hasWaiting() {
    return ready.size() > streams.stream().mapToInt(each -> each.offsets().size()).sum();
  }

  /** Returns the current position of each partition that was added. */
  Map<SourcePartition, SourceOffset.Streaming> positions() {
    Map<SourcePartition, SourceOffset.Streaming> positions = new HashMap<>(ready);
    positions.putAll(streamed());
    return positions;
  }

  /** Returns the current position of each partition that is being streamed. */
  Map<SourcePartition, SourceOffset.Streaming> streamed() {
    Map<SourcePartition, SourceOffset.Streaming> positions = new HashMap<>();
    streams.forEach(stream -> positions.putAll(stream.offsets()));
    return positions;
  }

  /** Returns the stream that has read furthest in the feed. */
  Optional<ShardStream> furthest() {
    return streams.stream().max(Comparator.comparingLong(ShardStream::readSeq));
  }

  /** Returns the position of one partition; {@code null} if none was added. */
  Map.@Nullable Entry<SourcePartition, SourceOffset.Streaming> anyPosition() {
    for (ShardStream stream : streams) {
      return stream.offsets().entrySet().iterator().next();
    }
    return ready.isEmpty() ? null : ready.entrySet().iterator().next();
  }

  /** Stores the progress of an incremental snapshot in the offsets of its partition. */
  void noteIncremental(SourcePartition sourcePartition, @Nullable String position) {
    streams.forEach(stream -> stream.update(sourcePartition, at -> at.withIncremental(position)));
  }

  /** Stores other facts in the offsets of a partition that is being streamed. */
  void noteLineage(SourcePartition sourcePartition, Lineage lineage) {
    streams.forEach(stream -> stream.update(sourcePartition, at -> at.with(lineage)));
  }

  /** Reads all documents of a streamed partition again, from the first. */
  void readAgain(SourcePartition sourcePartition) {
    incremental.stop(List.of(sourcePartition), this::noteIncremental);
    incremental.begin("", List.of(sourcePartition), Map.of(), this::noteIncremental);
  }

  /** Stops streaming some partitions until they are added again. The others continue. */
  void remove(Set<SourcePartition> sourcePartitions) {
    incremental.stop(sourcePartitions, this::noteIncremental);
    ready.putAll(positions());
    closeStreams();
    ready.keySet().removeAll(sourcePartitions);
    open();
  }

  /** Streams all partitions that were added. Those that were streamed continue. */
  void open() {
    if (settings.snapshotMode() == SnapshotMode.INITIAL_ONLY) {
      return;
    }
    streams.forEach(stream -> ready.putAll(stream.offsets()));
    closeStreams();
    Map<Integer, Map<SourcePartition, SourceOffset.Streaming>> byShard = new HashMap<>();
    ready.forEach((sourcePartition, offset) ->
        byShard
            .computeIfAbsent(sourcePartition.shard(), shard -> new HashMap<>())
            .put(sourcePartition, offset));
    byShard.values().forEach(from -> streams.add(factory.open(pageArrivalSignal, from)));
  }

  /** Returns the next records, and waits at most {@code wait} for the feed. */
  List<SourceRecord> poll(Duration wait) throws InterruptedException {
    List<SourceRecord> records = new ArrayList<>();
    boolean isAwaited = incremental.isUnderWay() || resent.isUnderWay();
    streams.forEach(stream -> stream.setFrequentProgress(isAwaited));
    long arrived = pageArrivalSignal.count();
    try {
      takeArrived(records);
      if (records.isEmpty() && !wait.isZero()) {
        pageArrivalSignal.awaitAfter(arrived, wait);
        takeArrived(records);
      }
      signalProcessor.process();
    } catch (DefraException e) {
      if (records.isEmpty() || !RequestFailures.isRetryable(e)) {
        throw e; // otherwise send what was read first
      }
    }
    incremental.observe(records);
    resent.observe(records);
    pollIncremental(records);
    List<SourceRecord> heartbeatRecords =
        new ArrayList<>(); // also for quiet collections beside busy ones
    streams.forEach(stream -> heartbeatRecords.addAll(heartbeats.due(stream.offsets())));
    transactions.endBatch(heartbeatRecords);
    records.addAll(heartbeatRecords);
    return records;
  }

  /** Adds records of incremental snapshots and of named documents. A failure pauses only these. */
  private void pollIncremental(List<SourceRecord> records) throws InterruptedException {
    if (incrementalAgainAt - System.nanoTime() > 0) {
      return;
    }
    try {
      for (ShardStream stream : streams) {
        List<SourceRecord> again = incremental.poll(stream.offsets(), this::noteIncremental);
        transactions.endBatch(again);
        records.addAll(again);
      }
      if (!resent.isIdle()) {
        List<SourceRecord> again = resent.poll(streamed());
        transactions.endBatch(again);
        records.addAll(again);
      }
      incrementalBackoff.succeeded();
    } catch (DefraException e) {
      if (!RequestFailures.isRetryable(e)) {
        throw e;
      }
      metrics.streaming().failed();
      incrementalAgainAt = System.nanoTime() + incrementalBackoff.failed(e).toNanos();
    }
  }

  /**
   * Takes one page of each shard, or several small pages, because each poll costs a Kafka
   * transaction.
   */
  private void takeArrived(List<SourceRecord> records) {
    for (ShardStream stream : streams) {
      int enough = records.size() + settings.batchSize() / 2;
      int pages = stream.waiting();
      do {
        records.addAll(stream.poll());
      } while (--pages > 0 && records.size() < enough);
    }
  }

  /** Closes the streams, and forgets all partitions. */
  void reset() {
    closeStreams();
    ready.clear();
  }

  private void closeStreams() {
    streams.forEach(ShardStream::close);
    streams.clear();
    incremental.readAgain();
    resent.readAgain();
    metrics.queue().forget();
  }

  @Override
  public void close() {
    signalProcessor.close();
    closeStreams();
  }
}
