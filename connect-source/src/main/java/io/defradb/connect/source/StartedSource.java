package io.defradb.connect.source;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.client.DefraClient;
import io.defradb.connect.settings.Version;
import io.defradb.connect.source.jmx.BeanNames;
import io.defradb.connect.source.metrics.SourceMetrics;
import io.defradb.connect.source.notification.Notifications;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.record.EventMapper;
import io.defradb.connect.source.record.RecordSizeCheck;
import io.defradb.connect.source.record.RowReader;
import io.defradb.connect.source.record.SchemaChangeEvents;
import io.defradb.connect.source.record.VersionSchemas;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.settings.SourceSettings.OutputFormat;
import io.defradb.connect.source.settings.SourceSettings.SnapshotMode;
import io.defradb.connect.source.snapshot.IncrementalSnapshots;
import io.defradb.connect.source.snapshot.InitialSnapshots;
import io.defradb.connect.source.snapshot.PartitionSnapshot;
import io.defradb.connect.source.snapshot.SnapshotProgress;
import io.defradb.connect.source.stream.AuxiliaryEvents;
import io.defradb.connect.source.stream.Backoff;
import io.defradb.connect.source.stream.PageArrivalSignal;
import io.defradb.connect.source.stream.ShardStream;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.source.TransactionContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementation of a running Kafka source task: takes snapshots of DefraDB collections and
 * streams the node's change feed as Connect records. It decides where each partition resumes, takes
 * the necessary snapshots while it streams the other partitions, and then streams all. In every
 * state it waits for an unavailable node. For the task's thread.
 */
final class StartedSource implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StartedSource.class);
  private static final Duration SNAPSHOT_WAIT_MAX = Duration.ofMillis(10);
  private static final Duration OFFSET_WAIT = Duration.ofMillis(200);

  private final SourceSettings settings;
  private final SourceTaskContext context;
  private final String readerName;
  private final @Nullable HubFailover failover;
  private final Supplier<EventMapper> mappers;
  private final EventMapper mapper;
  private final RowReader rows;
  private final RecordSizeCheck sizes;
  private final Heartbeats heartbeats;
  private final StoredOffsets offsets;
  private final DeliveryProgress delivery;

  private final SourceMetrics metrics;
  private final Notifications notifications;
  private final SnapshotProgress snapshotProgress;
  private final AuxiliaryEvents auxiliaryEvents;
  private final IncrementalSnapshots incremental;
  private final SignalProcessor signalProcessor;
  private final PageArrivalSignal pageArrivalSignal = new PageArrivalSignal();
  private final List<SourcePartition> sourcePartitions = new ArrayList<>();
  private final Backoff backoff;
  private final Backoff incrementalBackoff;
  private final InitialSnapshots snapshots;
  private final Map<SourcePartition, SourceOffset.Streaming> ready = new HashMap<>();
  private final List<ShardStream> streams = new ArrayList<>();
  private volatile DefraClient client;
  private FeedRetention feedRetention;
  private long retryAt = System.nanoTime();
  private long incrementalAgainAt = System.nanoTime();
  private TaskPhase phase = new TaskPhase.Planning(false);
  private ResumePlan.Feed feed = new ResumePlan.Feed("", 0, 0);

  StartedSource(SourceSettings settings, List<Integer> shards, SourceTaskContext context) {
    this.settings = settings;
    this.context = context;
    this.backoff = new Backoff("collections", settings.limits());
    this.incrementalBackoff = new Backoff("an incremental snapshot", settings.limits());
    Clock clock = Clock.systemUTC();
    this.client = settings.node().client(clock);
    var collectionVersionCache = new CollectionVersionCache(() -> client);
    var schemas =
        new VersionSchemas(settings, collectionVersionCache::of, collectionVersionCache::refresh);
    this.mappers = () -> new EventMapper(settings, shards.get(0), Version.TEXT, clock, schemas);
    this.mapper = mappers.get();
    this.rows = new RowReader(schemas);
    this.sizes = new RecordSizeCheck(settings.producerLimit());
    for (int shard : shards) {
      for (String collection : settings.collections()) {
        sourcePartitions.add(
            new SourcePartition(
                settings.topicPrefix(), collection, shard, settings.shards(), settings.group()));
      }
    }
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
    this.snapshots = new InitialSnapshots(settings, snapshotProgress::initialInProgress);
    this.auxiliaryEvents =
        new AuxiliaryEvents(
            settings,
            schemas,
            new SchemaChangeEvents(settings, collectionVersionCache::of),
            metrics.streaming());
    this.incremental = new IncrementalSnapshots(settings, client, mapper, rows, snapshotProgress);
    this.signalProcessor =
        new SignalProcessor(
            settings, shards, List.copyOf(sourcePartitions), incremental, this::noteIncremental);
    this.heartbeats = new Heartbeats(settings, clock);
    this.offsets = new StoredOffsets(settings, sourcePartitions, context.offsetStorageReader());
    this.readerName = settings.readerName(shards);
    this.delivery = new DeliveryProgress(settings, shards);
    this.feedRetention = new FeedRetention(readerName, client, System::nanoTime);
    this.failover =
        settings.node().hasHubs() ? new HubFailover(settings, shards, sourcePartitions) : null;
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
    closeReaders();
    ready.clear();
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
      if (streams.isEmpty()
          && e.code().category().isRetryable()) { // otherwise the feed reader reports the state
        metrics.streaming().disconnected();
      }
      if (e.code() == ErrorCode.FEED_GONE
          && (failover == null ? isRestored() : failover.isFeedReplaced())) {
        planAgain();
      } else if (e.code() == ErrorCode.FEED_GONE && settings.snapshotMode().isRepeated()) {
        LOG.warn("The next feed entries have expired ({}): taking a new snapshot", e.getMessage());
        snapshotAgain();
      } else if (Backoff.isRetryable(e)) {
        retryAt = System.nanoTime() + backoff.failed(e).toNanos();
      } else {
        throw new ConnectException(explained(e), e);
      }
      return List.of();
    }
  }

  /** Returns whether a restored node has replaced the node that the task was reading. */
  private boolean isRestored() throws InterruptedException {
    try {
      return RestoredFeed.parse(client.changesInfo()).continues(feed.id());
    } catch (DefraException unavailable) {
      return false;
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
      Map.Entry<SourcePartition, SourceOffset.Streaming> any = anyPosition();
      if (any != null) {
        notified = notifications.drain(any.getKey().toPartition(), any.getValue().toMap());
      }
    }
    List<SourceRecord> all = new ArrayList<>(records);
    all.addAll(notified);
    endBatch(notified);
    return all;
  }

  private Map.@Nullable Entry<SourcePartition, SourceOffset.Streaming> anyPosition() {
    for (ShardStream stream : streams) {
      return stream.offsets().entrySet().iterator().next();
    }
    return ready.isEmpty() ? null : ready.entrySet().iterator().next();
  }

  private void noteIncremental(SourcePartition sourcePartition, @Nullable String position) {
    streams.forEach(stream -> stream.noteIncremental(sourcePartition, position));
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
      if (!offsets.read().entrySet().containsAll(switching.offsets().entrySet())) {
        retryAt = System.nanoTime() + OFFSET_WAIT.toNanos();
        return List.of();
      }
      phase = new TaskPhase.Planning(false);
    }
    if (phase instanceof TaskPhase.Planning planning) {
      List<SourceRecord> begun = plan(planning.isReadAgain());
      backoff.succeeded();
      openStreams();
      if (!begun.isEmpty()) {
        endBatch(begun);
        return begun;
      }
    }
    if (feedRetention.isDue()) {
      List<SourceRecord> idle = renewLease();
      if (!idle.isEmpty()) {
        endBatch(idle);
        return idle;
      }
    }
    boolean isSnapshotPaused =
        phase instanceof TaskPhase.Snapshotting paused
            && !streams.isEmpty()
            && paused.resumeAt() - System.nanoTime() > 0;
    if (phase instanceof TaskPhase.Streaming || isSnapshotPaused) {
      return pollStreams(settings.pollWait());
    }
    if (streams.isEmpty()) {
      return pollFirstSnapshots();
    }
    List<SourceRecord> records = pollStreams(Duration.ZERO);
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

  /**
   * Reports the committed offsets. If the node waits for them, returns heartbeats for the positions
   * that no event has carried.
   */
  private List<SourceRecord> renewLease() throws InterruptedException {
    Map<SourcePartition, SourceOffset> committed = offsets.of(offsets.read(), feed);
    Map<SourcePartition, SourceOffset.Streaming> positions = new HashMap<>(ready);
    streams.forEach(stream -> positions.putAll(stream.offsets()));
    ObjectNode report = delivery.report(feed.id(), committed);
    streams.stream()
        .max(Comparator.comparingLong(ShardStream::readSeq))
        .ifPresent(
            stream -> report.put("readSeq", stream.readSeq()).put("readTime", stream.readTime()));
    long position =
        positions.values().stream()
            .mapToLong(SourceOffset.Streaming::seq)
            .min()
            .orElse(feed.newest());
    boolean isAwaited = feedRetention.renew(feed.id(), committed.values(), position, report);
    if (failover != null) {
      failover.releaseOthers(readerName);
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

  /** Reads snapshots while nothing is streamed. */
  private List<SourceRecord> pollFirstSnapshots() throws InterruptedException {
    try {
      return pollSnapshot(settings.pollWait());
    } catch (DefraException e) {
      boolean isOtherReady =
          !ready.isEmpty() && settings.snapshotMode() != SnapshotMode.INITIAL_ONLY;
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
    if (ready.size() > streams.stream().mapToInt(each -> each.offsets().size()).sum()) {
      openStreams();
    }
  }

  /**
   * Plans where each partition begins. This is repeated if the node becomes unavailable. Returns
   * records that store the beginnings that no other record would store.
   */
  private List<SourceRecord> plan(boolean isReadAgain) throws InterruptedException {
    snapshots.close();
    ready.clear();
    // Read before the node's feed state, because another task may still advance the offsets.
    Map<SourcePartition, SourceOffset> all = offsets.read();
    Map<SourcePartition, SourceOffset> latest = failover == null ? all : failover.latest(all);
    Map<SourcePartition, SourceOffset> translated =
        failover == null ? all : chooseHub(failover, latest);
    long timeSeq = timeSeq(all);
    JsonNode info = client.changesInfo();
    feed = ResumePlan.Feed.parse(info).withTimeSeq(timeSeq);
    if (failover == null) {
      translated =
          RestoredFeed.parse(info)
              .translate(
                  all, delivery.lastSent(sourcePartitions), settings.snapshotMode().isRepeated());
    }
    mapper.setFeedPartial(feed.isPartial());
    if (failover != null && failover.isFeedReplaced()) {
      throw new DefraException(ErrorCode.UNAVAILABLE, "the hub has restarted while it was chosen");
    }
    Map<SourcePartition, SourceOffset> stored = offsets.of(translated, all, feed);
    metrics.streaming().connected();
    List<SourceRecord> switched =
        failover == null || isReadAgain ? List.of() : storeTranslated(stored, latest, all);
    if (!switched.isEmpty()) {
      return switched;
    }
    var plan = new ResumePlan(settings, sourcePartitions, stored, feed, isReadAgain);
    if (!isReadAgain) {
      FeedContinuityCheck.requireSame(client, feed, stored.values());
    }
    if (isReadAgain || plan.isRestored()) {
      delivery.distrust(stored.values());
    }
    ready.putAll(plan.streamed());
    for (Map.Entry<SourcePartition, SourceOffset.Snapshotting> sourcePartition :
        plan.unread().entrySet()) {
      addSnapshot(sourcePartition.getKey(), sourcePartition.getValue());
    }
    if (snapshots.isEmpty()) {
      snapshotProgress.initialSkipped(feed.id());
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
    List<SourceRecord> begun = new ArrayList<>();
    plan.begun()
        .forEach(
            (sourcePartition, offset) -> begun.add(heartbeats.record(sourcePartition, offset)));
    plan.streamed()
        .forEach(
            (sourcePartition, offset) -> {
              boolean isOfOtherShards =
                  stored.containsKey(sourcePartition) && !all.containsKey(sourcePartition);
              if (isOfOtherShards && !plan.begun().containsKey(sourcePartition)) {
                begun.add(heartbeats.record(sourcePartition, offset));
              }
            });
    return begun;
  }

  /** Directs all requests to the chosen hub, and returns the offsets in its feed. */
  private Map<SourcePartition, SourceOffset> chooseHub(
      HubFailover hubs, Map<SourcePartition, SourceOffset> latest) throws InterruptedException {
    HubFailover.Choice choice = hubs.choose(latest);
    client = choice.client();
    incremental.continueOn(client);
    feedRetention = new FeedRetention(readerName, client, System::nanoTime);
    return choice.offsets();
  }

  /** Returns records that store the offsets that are new in this feed, and waits for them. */
  private List<SourceRecord> storeTranslated(
      Map<SourcePartition, SourceOffset> resumed,
      Map<SourcePartition, SourceOffset> latest,
      Map<SourcePartition, SourceOffset> stored) {
    Map<SourcePartition, SourceOffset> moved = new HashMap<>(resumed);
    moved
        .entrySet()
        .removeIf(
            each -> {
              SourceOffset before = latest.get(each.getKey());
              return !isOfFeed(each.getValue())
                  || (before != null
                      && isOfFeed(before)
                      && isOfFeed(stored.getOrDefault(each.getKey(), before)));
            });
    List<SourceRecord> records = new ArrayList<>();
    moved.forEach((partition, offset) -> records.add(heartbeats.record(partition, offset)));
    if (!moved.isEmpty()) {
      LOG.info("Continuing in feed {} once Connect has stored the offsets {}", feed.id(), moved);
      phase = new TaskPhase.Switching(moved);
    }
    return records;
  }

  private boolean isOfFeed(SourceOffset offset) {
    return offset.feedId().equals(feed.id());
  }

  private void addSnapshot(SourcePartition sourcePartition, SourceOffset.Snapshotting from) {
    EventMapper own = mappers.get();
    own.setFeedPartial(feed.isPartial());
    String matching =
        settings.start().narrow(settings.filter().matching(), sourcePartition.collection());
    snapshots.add(
        new PartitionSnapshot(
            client, own, rows, settings.filter().withMatching(matching), sourcePartition, from));
    if (!from.parts().isEmpty()) {
      LOG.info("Resuming the snapshot of {}", sourcePartition);
    }
  }

  /** Searches the configured time only while a partition has no offset, as old entries expire. */
  private long timeSeq(Map<SourcePartition, SourceOffset> stored) throws InterruptedException {
    Instant time = settings.start().sinceTime();
    if (time == null) {
      return 0;
    }
    List<String> unread =
        settings.collections().stream()
            .filter(
                name ->
                    stored.keySet().stream().filter(it -> it.collection().equals(name)).count()
                        < settings.shards())
            .toList();
    return unread.isEmpty() ? 0 : new StartTime(client, unread, time).position();
  }

  /** Plans again, as if nothing had been read. */
  private void snapshotAgain() {
    if (phase instanceof TaskPhase.Snapshotting) {
      snapshotProgress.initialAborted();
    }
    incremental.stop(sourcePartitions, this::noteIncremental);
    closeReaders();
    ready.clear();
    phase = new TaskPhase.Planning(true);
  }

  private List<SourceRecord> pollSnapshot(Duration wait) throws InterruptedException {
    if (phase instanceof TaskPhase.SnapshotsDue due) {
      if (isTooEarly(due.beginAt(), wait)) {
        return List.of();
      }
      phase = new TaskPhase.Snapshotting(System.nanoTime());
      snapshotProgress.initialStarted(feed.id(), snapshots.sourcePartitions());
    }
    InitialSnapshots.Batch batch = snapshots.poll(wait);
    if (batch == null) {
      return List.of();
    }
    backoff.succeeded();
    metrics.streaming().connected();
    SourcePartition sourcePartition = batch.sourcePartition();
    batch.records().forEach(record -> countRead(sourcePartition, record));
    metrics.snapshot().batchRead();
    SourceOffset.Streaming end = batch.end();
    if (end != null) {
      ready.put(sourcePartition, end);
      snapshotProgress.initialDone(sourcePartition, snapshots.isEmpty());
    }
    endBatch(batch.records());
    if (snapshots.isEmpty()) {
      phase = new TaskPhase.Streaming();
      openStreams();
    }
    return batch.records();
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

  private void countRead(SourcePartition sourcePartition, SourceRecord record) {
    boolean isTombstone = record.value() == null && settings.format() == OutputFormat.ENVELOPE;
    if (!isTombstone) { // otherwise its document was already counted
      metrics
          .snapshot()
          .read(sourcePartition.collection(), Objects.requireNonNull(EventMapper.docId(record)));
    }
  }

  private void openStreams() {
    if (settings.snapshotMode() == SnapshotMode.INITIAL_ONLY) {
      return;
    }
    streams.forEach(stream -> ready.putAll(stream.offsets()));
    closeStreams();
    Map<Integer, Map<SourcePartition, SourceOffset.Streaming>> byShard = new HashMap<>();
    ready.forEach(
        (sourcePartition, offset) ->
            byShard
                .computeIfAbsent(sourcePartition.shard(), shard -> new HashMap<>())
                .put(sourcePartition, offset));
    byShard
        .values()
        .forEach(
            from ->
                streams.add(
                    new ShardStream(
                        settings,
                        client,
                        mapper,
                        rows,
                        auxiliaryEvents,
                        metrics,
                        pageArrivalSignal,
                        from,
                        this::endTransaction)));
  }

  private List<SourceRecord> pollStreams(Duration wait) throws InterruptedException {
    List<SourceRecord> records = new ArrayList<>();
    streams.forEach(stream -> stream.setFrequentProgress(incremental.isUnderWay()));
    long arrived = pageArrivalSignal.count();
    try {
      takeArrived(records);
      if (records.isEmpty() && !wait.isZero()) {
        pageArrivalSignal.awaitAfter(arrived, wait);
        takeArrived(records);
      }
      signalProcessor.process();
    } catch (DefraException e) {
      if (records.isEmpty() || !Backoff.isRetryable(e)) {
        throw e; // otherwise send what was read first
      }
    }
    incremental.observe(records);
    pollIncremental(records);
    List<SourceRecord> heartbeatRecords =
        new ArrayList<>(); // also for quiet collections beside busy ones
    streams.forEach(stream -> heartbeatRecords.addAll(heartbeats.due(stream.offsets())));
    endBatch(heartbeatRecords);
    records.addAll(heartbeatRecords);
    return records;
  }

  /** Adds records of incremental snapshots. A failure pauses only these. */
  private void pollIncremental(List<SourceRecord> records) throws InterruptedException {
    if (incrementalAgainAt - System.nanoTime() > 0) {
      return;
    }
    try {
      for (ShardStream stream : streams) {
        List<SourceRecord> again = incremental.poll(stream.offsets(), this::noteIncremental);
        endBatch(again);
        records.addAll(again);
      }
      incrementalBackoff.succeeded();
    } catch (DefraException e) {
      if (!Backoff.isRetryable(e)) {
        throw e;
      }
      metrics.streaming().failed();
      incrementalAgainAt = System.nanoTime() + incrementalBackoff.failed(e).toNanos();
    }
  }

  /**
   * Adds all waiting pages. Small ones are combined, because each poll costs a Kafka transaction.
   */
  /** Takes one page of each shard, or several small pages. */
  private void takeArrived(List<SourceRecord> records) {
    for (ShardStream stream : streams) {
      int enough = records.size() + settings.batchSize() / 2;
      int pages = stream.waiting();
      do {
        records.addAll(stream.poll());
      } while (--pages > 0 && records.size() < enough);
    }
  }

  /**
   * Ends a Kafka transaction. With {@code transaction.boundary=connector} it contains one
   * transaction of the node.
   */
  private void endTransaction(SourceRecord last) {
    @Nullable TransactionContext transactions = context.transactionContext();
    if (transactions != null) {
      transactions.commitTransaction(last);
    }
  }

  /**
   * Ends a Kafka transaction for all records of a poll that belong to no transaction of the node.
   */
  private void endBatch(List<SourceRecord> records) {
    @Nullable TransactionContext transactions = context.transactionContext();
    if (transactions != null && !records.isEmpty()) {
      transactions.commitTransaction();
    }
  }

  @Override
  public void close() {
    if (failover != null) {
      failover.close();
    }
    signalProcessor.close();
    closeReaders();
    notifications.close();
    metrics.close();
  }

  private void closeReaders() {
    snapshots.close();
    closeStreams();
  }

  private void closeStreams() {
    streams.forEach(ShardStream::close);
    streams.clear();
    metrics.queue().forget();
  }
}
