package io.defradb.connect.source;

import io.defradb.connect.source.offset.DerivedFeeds;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.settings.SourceSettings.SnapshotMode;
import io.defradb.connect.source.stream.RequestFailures;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;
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
  private final SourceParts parts;
  private final Acknowledgements acknowledgements;
  private final RequestFailures backoff;
  private long retryAt = System.nanoTime();
  private TaskPhase phase = new TaskPhase.Planning(false);

  StartedSource(
      SourceSettings settings,
      List<Integer> shards,
      SourceTaskContext context,
      Acknowledgements acknowledgements) {
    this.settings = settings;
    this.parts = new SourceParts(settings, shards, context, acknowledgements);
    this.acknowledgements = acknowledgements;
    this.backoff = new RequestFailures("collections", settings.limits());
  }

  List<SourceRecord> poll() throws InterruptedException {
    HubFailover hubs = parts.failover;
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
      parts.snapshotProgress.initialAborted();
    }
    parts.snapshots.close();
    parts.streams.reset();
    phase = new TaskPhase.Planning(false);
    retryAt = System.nanoTime();
  }

  private List<SourceRecord> pollNode() throws InterruptedException {
    if (isTooEarly(retryAt, settings.pollWait())) {
      return List.of();
    }
    try {
      List<SourceRecord> records = pollOnce();
      noteSent(records);
      records.forEach(parts.sizes::check);
      parts.delivery.sent(records);
      parts.firstPositions.storeNew(parts.streams); // a snapshot may have ended without records
      if (!(phase instanceof TaskPhase.Switching)) {
        parts.reporter.announce(records, parts.planner.feed(), parts.monitor.feed(), parts.streams);
      }
      if (phase instanceof TaskPhase.Streaming) { // a snapshot reports it by its next batch
        backoff.succeeded();
      }
      return withNotifications(records);
    } catch (DefraException e) {
      parts.metrics.streaming().failed();
      if (!parts.streams.isOpen()
          && e.code().category().isRetryable()) { // otherwise the feed reader reports the state
        parts.metrics.streaming().disconnected();
      }
      if (e.code() == ErrorCode.FEED_GONE && parts.planner.isFeedReplaced()) {
        planAgain();
      } else if (e.code() == ErrorCode.FEED_GONE && settings.snapshotMode().isRepeated()) {
        LOG.warn("The feed cannot be resumed ({}): taking a new snapshot", e.getMessage());
        parts.planner.noteGone(e);
        snapshotAgain();
      } else if (RequestFailures.isRetryable(e)) {
        retryAt = System.nanoTime() + backoff.failed(e).toNanos();
      } else {
        if (e.code() == ErrorCode.FEED_GONE) {
          parts.planner.noteGone(e);
          reportReuse();
        }
        throw new ConnectException(explained(e), e);
      }
      return List.of();
    } catch (ConnectException e) {
      reportReuse();
      throw e;
    }
  }

  /**
   * If the feed reuses numbers, leaves its next derived ID at the node, because the operator of a
   * failed task may reset the offsets.
   */
  private void reportReuse() throws InterruptedException {
    DerivedFeeds next = parts.planner.afterRejection();
    if (!next.equals(DerivedFeeds.NONE)) {
      parts.reporter.reportDerivedFeeds(parts.client(), parts.planner.feed(), next);
    }
  }

  /**
   * Appends notifications to the records, so that their position has already been reached and they
   * never move it.
   */
  private List<SourceRecord> withNotifications(List<SourceRecord> records) {
    if (!parts.notifications.isWaiting()) {
      return records;
    }
    List<SourceRecord> notified = List.of();
    if (!records.isEmpty()) {
      SourceRecord last = records.get(records.size() - 1);
      notified = parts.notifications.drain(last.sourcePartition(), last.sourceOffset());
    } else {
      Map.Entry<SourcePartition, SourceOffset.Streaming> any = parts.streams.anyPosition();
      if (any != null) {
        notified = parts.notifications.drain(any.getKey().toPartition(), any.getValue().toMap());
      }
    }
    List<SourceRecord> all = new ArrayList<>(records);
    all.addAll(notified);
    parts.transactions.endBatch(notified);
    noteSent(notified);
    return all;
  }

  private void noteSent(List<SourceRecord> records) {
    parts.dropped.sent(records, parts.transactions.mayStayOpen(records));
  }

  private static String explained(DefraException e) {
    if (e.code() != ErrorCode.FEED_GONE) {
      return e.getMessage();
    }
    String cause =
        ResumePlanner.isExpiry(e)
            ? ". The entries since then are lost: set"
            : ". The node may have been replaced, purged or restored. If defradb.url names the"
                + " right node, set";
    return e.getMessage()
        + cause
        + " snapshot.mode=when_needed for a new snapshot, or alter the offsets.";
  }

  private List<SourceRecord> pollOnce() throws InterruptedException {
    if (phase instanceof TaskPhase.Switching switching) {
      if (!switching.offsets().isOver(parts.offsets::read)) {
        retryAt = System.nanoTime() + OFFSET_WAIT.toNanos();
        return List.of();
      }
      phase = new TaskPhase.Planning(false);
    }
    if (phase instanceof TaskPhase.Planning planning) {
      List<SourceRecord> begun = plan(planning.isReadAgain());
      backoff.succeeded();
      parts.streams.open();
      if (!begun.isEmpty()) {
        parts.transactions.endBatch(begun);
        return begun;
      }
    }
    parts.firstPositions.storeNew(parts.streams);
    boolean isReportDue = parts.reporter.isDue();
    if ((isReportDue || parts.monitor.isDue())
        && parts.monitor.check(parts.client())
        && !(phase instanceof TaskPhase.SnapshotsDue)) {
      phase = new TaskPhase.SnapshotsDue(System.nanoTime());
    }
    if (isReportDue) {
      List<SourceRecord> idle =
          parts.reporter.report(parts.planner.feed(), parts.monitor.feed(), parts.streams);
      if (!idle.isEmpty()) {
        parts.transactions.endBatch(idle);
        return idle;
      }
    }
    boolean isSnapshotPaused =
        phase instanceof TaskPhase.Snapshotting paused
            && parts.streams.isOpen()
            && paused.resumeAt() - System.nanoTime() > 0;
    if (phase instanceof TaskPhase.Streaming || isSnapshotPaused) {
      return parts.streams.poll(settings.pollWait());
    }
    if (!parts.streams.isOpen()) {
      return pollFirstSnapshots();
    }
    List<SourceRecord> records = parts.streams.poll(Duration.ZERO);
    try {
      records.addAll(pollSnapshot(records.isEmpty() ? SNAPSHOT_WAIT_MAX : Duration.ZERO));
    } catch (DefraException e) {
      if (RequestFailures.isRetryable(e)) {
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
          parts.streams.hasWaiting() && settings.snapshotMode() != SnapshotMode.INITIAL_ONLY;
      if (!RequestFailures.isRetryable(e) || !isOtherReady) {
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
    parts.metrics.streaming().failed();
    phase = new TaskPhase.Snapshotting(System.nanoTime() + backoff.failed(e).toNanos());
    if (parts.streams.hasWaiting()) {
      parts.streams.open();
    }
  }

  /** Enters the phase that the planner decides on. Returns records that store first offsets. */
  private List<SourceRecord> plan(boolean isReadAgain) throws InterruptedException {
    parts.snapshots.close();
    parts.streams.reset();
    ResumePlanner.Decision decision = parts.planner.plan(isReadAgain);
    parts.mapper.setFeedPartial(parts.planner.feed().isPartial());
    if (decision instanceof ResumePlanner.Resume resume) {
      parts.noteFieldLosses();

      parts.monitor.reset(parts.planner.feed());
      parts.reporter.restart(parts.client(), resume.plan().derivedFeeds());
      resume(resume.plan());
      return recordsOf(resume.unstored());
    }
    Map<SourcePartition, SourceOffset> moved = ((ResumePlanner.Switch) decision).offsets();
    LOG.info(
        "Continuing in feed {} once Connect has stored the offsets {}",
        parts.planner.feed().id(),
        moved);
    List<SourceRecord> records = recordsOf(moved);
    phase = new TaskPhase.Switching(new OffsetWait(moved, records, acknowledgements));
    return records;
  }

  private List<SourceRecord> recordsOf(Map<SourcePartition, SourceOffset> unstored) {
    List<SourceRecord> records = new ArrayList<>();
    unstored.forEach(
        (partition, offset) -> records.add(parts.heartbeats.record(partition, offset)));
    return records;
  }

  private void resume(ResumePlan plan) {
    plan.streamed()
        .forEach((partition, at) -> {
          Boolean hasDeletes = plan.replays().get(partition);
          if (hasDeletes == null) {
            parts.streams.add(partition, at);
          } else {
            parts.snapshots.addReplay(parts.planner.feed(), partition, at, hasDeletes);
          }
        });
    plan.unread()
        .forEach((partition, from) -> parts.snapshots.add(parts.planner.feed(), partition, from));
    if (parts.snapshots.isEmpty()) {
      parts.snapshotProgress.initialSkipped(parts.planner.feed().id());
    }
    plan.streamed()
        .forEach((sourcePartition, offset) -> {
          String again = offset.again();
          if (again != null) {
            parts.incremental.resumeAt(sourcePartition, again);
          }
        });
    phase =
        parts.snapshots.isEmpty()
            ? new TaskPhase.Streaming()
            : new TaskPhase.SnapshotsDue(System.nanoTime() + settings.start().delay().toNanos());
  }

  /** Plans again, as if nothing had been read. */
  private void snapshotAgain() {
    if (phase instanceof TaskPhase.Snapshotting) {
      parts.snapshotProgress.initialAborted();
    }
    parts.incremental.stop(parts.sourcePartitions, parts.streams::noteIncremental);
    parts.snapshots.close();
    parts.streams.reset();
    phase = new TaskPhase.Planning(true);
  }

  private List<SourceRecord> pollSnapshot(Duration wait) throws InterruptedException {
    if (phase instanceof TaskPhase.SnapshotsDue due) {
      if (isTooEarly(due.beginAt(), wait)) {
        return List.of();
      }
      phase = new TaskPhase.Snapshotting(System.nanoTime());
      parts.snapshots.begin(parts.planner.feed().id());
    }
    List<SourceRecord> records = parts.snapshots.poll(parts.planner.feed(), wait);
    if (records == null) {
      return List.of();
    }
    backoff.succeeded();
    parts.metrics.streaming().connected();
    parts.transactions.endBatch(records);
    if (parts.snapshots.isEmpty()) {
      phase = new TaskPhase.Streaming();
      parts.streams.open();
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
    parts.close();
  }
}
