package io.defradb.connect.source;

import io.defradb.client.DefraClient;
import io.defradb.connect.settings.Version;
import io.defradb.connect.source.jmx.BeanNames;
import io.defradb.connect.source.metrics.SourceMetrics;
import io.defradb.connect.source.notification.Notifications;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.record.CollectionDescription;
import io.defradb.connect.source.record.EventMapper;
import io.defradb.connect.source.record.RecordSizeCheck;
import io.defradb.connect.source.record.RowReader;
import io.defradb.connect.source.record.SchemaChangeEvents;
import io.defradb.connect.source.record.ValueLosses;
import io.defradb.connect.source.record.VersionSchemas;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.settings.SourceSettings.SnapshotMode;
import io.defradb.connect.source.snapshot.IncrementalSnapshots;
import io.defradb.connect.source.snapshot.SnapshotProgress;
import io.defradb.connect.source.stream.AuxiliaryEvents;
import io.defradb.connect.source.stream.Backoff;
import io.defradb.connect.source.stream.ShardStream;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a running source task through its {@link TaskPhase}s, and waits in each of them for an
 * unavailable node. The {@link ResumePlanner} decides where each partition resumes. The task then
 * takes the necessary snapshots, while {@link FeedStreams} streams the partitions that need none.
 * For the task's thread.
 */
final class StartedSource implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StartedSource.class);
  private static final Duration SNAPSHOT_WAIT_MAX = Duration.ofMillis(10);
  private static final Duration OFFSET_WAIT = Duration.ofMillis(200);

  private final SourceSettings settings;
  private final KafkaTransactions transactions;
  private final @Nullable HubFailover failover;

  private final EventMapper mapper;

  private final RecordSizeCheck sizes;
  private final Heartbeats heartbeats;
  private final StoredOffsets offsets;
  private final DeliveryProgress delivery;
  private final SourceMetrics metrics;
  private final Notifications notifications;
  private final SnapshotProgress snapshotProgress;
  private final IncrementalSnapshots incremental;
  private final List<SourcePartition> sourcePartitions;
  private final Backoff backoff;
  private final SnapshotStage snapshots;
  private final ResumePlanner planner;
  private final FeedStreams streams;
  private final ProgressReporter reporter;
  private final CollectionMonitor monitor;
  private final Acknowledgements acknowledgements;
  private final CollectionVersionCache versions;
  private final ValueLosses losses;
  private volatile DefraClient client;
  private long retryAt = System.nanoTime();
  private TaskPhase phase = new TaskPhase.Planning(false);

  StartedSource(
      SourceSettings settings,
      List<Integer> shards,
      SourceTaskContext context,
      Acknowledgements acknowledgements) {
    this.acknowledgements = acknowledgements;
    this.settings = settings;
    this.transactions = new KafkaTransactions(context);
    this.backoff = new Backoff("collections", settings.limits());
    Clock clock = Clock.systemUTC();
    this.client = settings.node().client(clock);
    this.versions = new CollectionVersionCache(() -> client);
    var schemas = new VersionSchemas(settings, versions::of, versions::refresh);
    Supplier<EventMapper> mappers =
        () -> new EventMapper(settings, shards.get(0), Version.TEXT, clock, schemas);
    this.mapper = mappers.get();
    var rows = new RowReader(schemas);
    this.losses = rows.losses();
    this.sizes = new RecordSizeCheck(settings.producerLimit());
    this.sourcePartitions = partitions(settings, shards);
    Map<String, String> group =
        settings.group().isEmpty() ? Map.of() : Map.of("group", settings.group());
    Map<String, String> tags = new LinkedHashMap<>(settings.metricTags());
    tags.putAll(group);
    var names = new BeanNames(settings.topicPrefix(), shards.get(0), tags);
    this.metrics = new SourceMetrics(names, settings.collections(), clock);
    metrics.showIn(context, group);
    this.notifications =
        new Notifications(
            settings.notifications(),
            settings.topicPrefix(),
            clock,
            names.of("management", "notifications"));
    this.snapshotProgress = new SnapshotProgress(notifications, metrics.snapshot());

    var auxiliaryEvents =
        new AuxiliaryEvents(
            settings, schemas, new SchemaChangeEvents(settings, versions::of), metrics.streaming());
    this.incremental = new IncrementalSnapshots(settings, client, mapper, rows, snapshotProgress);
    this.heartbeats = new Heartbeats(settings, clock);
    this.offsets = new StoredOffsets(settings, sourcePartitions, context.offsetStorageReader());
    this.delivery = new DeliveryProgress(settings, shards, losses);
    var publications =
        new PublicationProgress(settings, sourcePartitions, delivery, acknowledgements);
    var infos = new FeedInfoReader(settings);
    this.failover =
        settings.node().hasHubs() ? new HubFailover(settings, shards, sourcePartitions) : null;
    this.reporter =
        new ProgressReporter(
            settings.readerName(shards),
            client,
            offsets,
            delivery,
            publications,
            heartbeats,
            failover);
    this.planner =
        new ResumePlanner(
            settings,
            sourcePartitions,
            client,
            offsets,
            infos,
            delivery,
            metrics,
            failover,
            this::continueOn);
    FeedStreams.Factory shardStreams =
        (signal, from) ->
            new ShardStream(
                settings,
                client,
                mapper,
                rows,
                auxiliaryEvents,
                metrics,
                signal,
                from,
                !planner.feed().collections().isEmpty(),
                transactions::endTransaction);
    this.streams =
        new FeedStreams(
            settings,
            shards,
            sourcePartitions,
            shardStreams,
            incremental,
            heartbeats,
            metrics,
            transactions);
    this.snapshots =
        new SnapshotStage(
            settings,
            () -> client,
            infos,
            mappers,
            rows,
            streams,
            acknowledgements,
            snapshotProgress,
            metrics);
    this.monitor = new CollectionMonitor(settings, infos, streams, snapshots);
  }

  private static List<SourcePartition> partitions(SourceSettings settings, List<Integer> shards) {
    List<SourcePartition> partitions = new ArrayList<>();
    for (int shard : shards) {
      for (String collection : settings.collections()) {
        partitions.add(
            new SourcePartition(
                settings.topicPrefix(), collection, shard, settings.shards(), settings.group()));
      }
    }
    return partitions;
  }

  /** Directs all requests to a hub. */
  private void continueOn(DefraClient hub) {
    client = hub;
    incremental.continueOn(hub);
  }

  List<SourceRecord> poll() throws InterruptedException {
    HubFailover hubs = failover;
    if (hubs == null) {
      return pollNode();
    }
    if (!(phase instanceof TaskPhase.Planning) && hubs.isDue()) {
      planAgain();
    }
    List<SourceRecord> records = pollNode();
    hubs.sent(records);
    return records;
  }

  /** Stops reading, and plans again from the records that were sent. */
  private void planAgain() {
    if (phase instanceof TaskPhase.Snapshotting) {
      snapshotProgress.initialAborted();
    }
    snapshots.close();
    streams.reset();
    phase = new TaskPhase.Planning(false);
    retryAt = System.nanoTime();
  }

  private List<SourceRecord> pollNode() throws InterruptedException {
    if (isTooEarly(retryAt, settings.pollWait())) {
      return List.of();
    }
    try {
      List<SourceRecord> records = pollOnce();
      records.forEach(sizes::check);
      delivery.sent(records);
      if (phase instanceof TaskPhase.Streaming) { // a snapshot reports it by its next batch
        backoff.succeeded();
      }
      return withNotifications(records);
    } catch (DefraException e) {
      metrics.streaming().failed();
      if (!streams.isOpen()
          && e.code().category().isRetryable()) { // otherwise the feed reader reports the state
        metrics.streaming().disconnected();
      }
      if (e.code() == ErrorCode.FEED_GONE && planner.isFeedReplaced()) {
        planAgain();
      } else if (e.code() == ErrorCode.FEED_GONE && settings.snapshotMode().isRepeated()) {
        LOG.warn("The feed cannot be resumed ({}): taking a new snapshot", e.getMessage());
        planner.noteGone(e);
        snapshotAgain();
      } else if (Backoff.isRetryable(e)) {
        retryAt = System.nanoTime() + backoff.failed(e).toNanos();
      } else {
        throw new ConnectException(explained(e), e);
      }
      return List.of();
    }
  }

  /**
   * Appends notifications to the records, so that their position has already been reached and they
   * never move it.
   */
  private List<SourceRecord> withNotifications(List<SourceRecord> records) {
    if (!notifications.isWaiting()) {
      return records;
    }
    List<SourceRecord> notified = List.of();
    if (!records.isEmpty()) {
      SourceRecord last = records.get(records.size() - 1);
      notified = notifications.drain(last.sourcePartition(), last.sourceOffset());
    } else {
      Map.Entry<SourcePartition, SourceOffset.Streaming> any = streams.anyPosition();
      if (any != null) {
        notified = notifications.drain(any.getKey().toPartition(), any.getValue().toMap());
      }
    }
    List<SourceRecord> all = new ArrayList<>(records);
    all.addAll(notified);
    transactions.endBatch(notified);
    return all;
  }

  private static String explained(DefraException e) {
    return e.code() == ErrorCode.FEED_GONE
        ? e.getMessage()
            + ". The entries since then are lost: set snapshot.mode=when_needed for a new"
            + " snapshot, or alter its offsets."
        : e.getMessage();
  }

  private List<SourceRecord> pollOnce() throws InterruptedException {
    if (phase instanceof TaskPhase.Switching switching) {
      if (!switching.offsets().isOver(offsets::read)) {
        retryAt = System.nanoTime() + OFFSET_WAIT.toNanos();
        return List.of();
      }
      phase = new TaskPhase.Planning(false);
    }
    if (phase instanceof TaskPhase.Planning planning) {
      List<SourceRecord> begun = plan(planning.isReadAgain());
      backoff.succeeded();
      streams.open();
      if (!begun.isEmpty()) {
        transactions.endBatch(begun);
        return begun;
      }
    }
    boolean isReportDue = reporter.isDue();
    if ((isReportDue || monitor.isDue())
        && monitor.check(client, phase instanceof TaskPhase.Streaming)) {
      phase = new TaskPhase.SnapshotsDue(System.nanoTime());
    }
    if (isReportDue) {
      List<SourceRecord> idle = reporter.report(planner.feed(), monitor.feed(), streams);
      if (!idle.isEmpty()) {
        transactions.endBatch(idle);
        return idle;
      }
    }
    boolean isSnapshotPaused =
        phase instanceof TaskPhase.Snapshotting paused
            && streams.isOpen()
            && paused.resumeAt() - System.nanoTime() > 0;
    if (phase instanceof TaskPhase.Streaming || isSnapshotPaused) {
      return streams.poll(settings.pollWait());
    }
    if (!streams.isOpen()) {
      return pollFirstSnapshots();
    }
    List<SourceRecord> records = streams.poll(Duration.ZERO);
    try {
      records.addAll(pollSnapshot(records.isEmpty() ? SNAPSHOT_WAIT_MAX : Duration.ZERO));
    } catch (DefraException e) {
      if (Backoff.isRetryable(e)) {
        pauseSnapshots(e);
      } else if (records.isEmpty()) {
        throw e; // otherwise the snapshot fails again after these were sent
      }
    }
    return records;
  }

  /** Reads snapshots while nothing is streamed. */
  private List<SourceRecord> pollFirstSnapshots() throws InterruptedException {
    try {
      return pollSnapshot(settings.pollWait());
    } catch (DefraException e) {
      boolean isOtherReady =
          streams.hasWaiting() && settings.snapshotMode() != SnapshotMode.INITIAL_ONLY;
      if (!Backoff.isRetryable(e) || !isOtherReady) {
        throw e;
      }
      pauseSnapshots(e);
      return List.of();
    }
  }

  /**
   * Pauses snapshots after a failure. Partitions whose snapshots are complete are streamed
   * meanwhile.
   */
  private void pauseSnapshots(DefraException e) {
    metrics.streaming().failed();
    phase = new TaskPhase.Snapshotting(System.nanoTime() + backoff.failed(e).toNanos());
    if (streams.hasWaiting()) {
      streams.open();
    }
  }

  /** Enters the phase that the planner decides on. Returns records that store first offsets. */
  private List<SourceRecord> plan(boolean isReadAgain) throws InterruptedException {
    snapshots.close();
    streams.reset();
    ResumePlanner.Decision decision = planner.plan(isReadAgain);
    mapper.setFeedPartial(planner.feed().isPartial());
    if (decision instanceof ResumePlanner.Resume resume) {
      noteTimeLosses();
      monitor.reset(planner.feed());
      reporter.restart(client, resume.plan().derivedFeeds());
      resume(resume.plan());
      return recordsOf(resume.unstored());
    }
    Map<SourcePartition, SourceOffset> moved = ((ResumePlanner.Switch) decision).offsets();
    LOG.info(
        "Continuing in feed {} once Connect has stored the offsets {}", planner.feed().id(), moved);
    List<SourceRecord> records = recordsOf(moved);
    phase = new TaskPhase.Switching(new OffsetWait(moved, records, acknowledgements));
    return records;
  }

  /** Finds the collections whose times are cut, also in events from before this start. */
  private void noteTimeLosses() throws InterruptedException {
    if (!settings.eventFormat().usesConnectTimeTypes()) {
      return;
    }
    for (String collection : settings.collections()) {
      CollectionDescription active = versions.active(collection);
      if (active != null) {
        losses.noteTimes(settings.topic(collection), active);
      }
    }
  }

  private List<SourceRecord> recordsOf(Map<SourcePartition, SourceOffset> unstored) {
    List<SourceRecord> records = new ArrayList<>();
    unstored.forEach((partition, offset) -> records.add(heartbeats.record(partition, offset)));
    return records;
  }

  private void resume(ResumePlan plan) {
    plan.streamed()
        .forEach(
            (partition, at) -> {
              Boolean hasDeletes = plan.replays().get(partition);
              if (hasDeletes == null) {
                streams.add(partition, at);
              } else {
                snapshots.addReplay(planner.feed(), partition, at, hasDeletes);
              }
            });
    plan.unread().forEach((partition, from) -> snapshots.add(planner.feed(), partition, from));
    if (snapshots.isEmpty()) {
      snapshotProgress.initialSkipped(planner.feed().id());
    }
    plan.streamed()
        .forEach(
            (sourcePartition, offset) -> {
              String again = offset.again();
              if (again != null) {
                incremental.resumeAt(sourcePartition, again);
              }
            });
    phase =
        snapshots.isEmpty()
            ? new TaskPhase.Streaming()
            : new TaskPhase.SnapshotsDue(System.nanoTime() + settings.start().delay().toNanos());
  }

  /** Plans again, as if nothing had been read. */
  private void snapshotAgain() {
    if (phase instanceof TaskPhase.Snapshotting) {
      snapshotProgress.initialAborted();
    }
    incremental.stop(sourcePartitions, streams::noteIncremental);
    snapshots.close();
    streams.reset();
    phase = new TaskPhase.Planning(true);
  }

  private List<SourceRecord> pollSnapshot(Duration wait) throws InterruptedException {
    if (phase instanceof TaskPhase.SnapshotsDue due) {
      if (isTooEarly(due.beginAt(), wait)) {
        return List.of();
      }
      phase = new TaskPhase.Snapshotting(System.nanoTime());
      snapshots.begin(planner.feed().id());
    }
    List<SourceRecord> records = snapshots.poll(planner.feed(), wait);
    if (records == null) {
      return List.of();
    }
    backoff.succeeded();
    metrics.streaming().connected();
    transactions.endBatch(records);
    if (snapshots.isEmpty()) {
      phase = new TaskPhase.Streaming();
      streams.open();
    }
    return records;
  }

  /**
   * Waits until {@code due}, in terms of {@link System#nanoTime}, but at most {@code wait} per
   * call: Connect stops a task only between polls.
   */
  private boolean isTooEarly(long due, Duration wait) throws InterruptedException {
    long restMillis = TimeUnit.NANOSECONDS.toMillis(due - System.nanoTime());
    if (restMillis > 0) {
      Thread.sleep(Math.min(restMillis, wait.toMillis()));
    }
    return restMillis > 0;
  }

  @Override
  public void close() {
    if (failover != null) {
      failover.close();
    }
    snapshots.close();
    streams.close();
    notifications.close();
    metrics.close();
  }
}
