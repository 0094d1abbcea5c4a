package io.defradb.connect.source;

import io.defradb.client.NodeClient;
import io.defradb.connect.source.offset.Lineage;
import io.defradb.connect.source.offset.Revision;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.offset.View;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.settings.SourceSettings.OutputFormat;
import io.defradb.connect.source.settings.SourceSettings.SnapshotMode;
import io.defradb.connect.source.stream.RequestFailures;
import io.defradb.error.DefraException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the node periodically for the changes of collections that have no entries in the feed, and
 * brings the topics up to date. A truncation, a drop, a restore or a change of the connector's
 * {@link View} causes a repeated snapshot, and a switch of the active version an incremental one.
 * For the task's thread.
 */
final class CollectionMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(CollectionMonitor.class);
  private static final Duration INTERVAL = Duration.ofSeconds(3);
  private static final Duration CATCH_UP_INTERVAL = Duration.ofMillis(500);

  private final SourceSettings settings;
  private final FeedInfoReader infos;
  private final FeedStreams streams;
  private final SnapshotStage snapshots;

  /** The positions up to which partitions are streamed before their snapshots are repeated. */
  private final Map<SourcePartition, Long> catchingUp = new HashMap<>();

  /** The partitions whose changed view was logged, because no snapshot can follow it. */
  private final Set<SourcePartition> outdated = new HashSet<>();

  private ResumePlan.Feed feed = new ResumePlan.Feed("", 0, 0);
  private long dueAt;

  CollectionMonitor(
      SourceSettings settings, FeedInfoReader infos, FeedStreams streams, SnapshotStage snapshots) {
    this.settings = settings;
    this.infos = infos;
    this.streams = streams;
    this.snapshots = snapshots;
  }

  /** Begins with the feed of a new plan. */
  void reset(ResumePlan.Feed planned) {
    feed = planned;
    catchingUp.clear();
    dueAt = System.nanoTime();
    if (settings.format() == OutputFormat.COMMIT) {
      planned.collections().forEach(CollectionMonitor::warnOfProtectedCommits);
    }
    if (!settings.group().isEmpty() && !settings.otherGroups().isEmpty()) {
      planned.collections().forEach(CollectionMonitor::warnOfSharedDocIds);
    }
  }

  /** Warns of DocIDs that several groups can create, because their documents then share a row. */
  private static void warnOfSharedDocIds(String name, CollectionState state) {
    if (state.exists() && !state.isUniqueAmongGroups()) {
      LOG.warn(
          "{} is read from several groups. Documents with equal keys, or without a key and with equal first values, get one DocID and share one row in copies. Make the site a part of the key and of the flow's filter, use a field with @generated, or give each group its own topic.prefix. defradb-compare finds such rows",
          name);
    }
  }

  private static void warnOfProtectedCommits(String collection, CollectionState state) {
    if (!state.view().reader().isEmpty()) {
      LOG.warn(
          "{} has a policy, and output.format=commit has no records for grants and revocations. The topic lacks the commits from before a grant, and keeps those of revoked documents. Use output.format=envelope for a copy",
          collection);
    }
  }

  /** Returns the node's last description of the planned feed. */
  ResumePlan.Feed feed() {
    return feed;
  }

  boolean isDue() {
    return System.nanoTime() - dueAt >= 0;
  }

  /**
   * Reads the node's description again, and brings the streamed partitions up to date.
   *
   * @return whether snapshots were added
   */
  boolean check(NodeClient client) throws InterruptedException {
    dueAt = System.nanoTime() + INTERVAL.toNanos();
    try {
      ResumePlan.Feed current = infos.read(client);
      Collection<SourceOffset.Streaming> positions = streams.positions().values();
      if (!current.id().equals(feed.id())
          || positions.stream().anyMatch(at -> at.seq() > current.newest())) {
        return false; // the streams report that their feed is gone
      }
      // A further removal needs a later position, or rows that were written between the two stay.
      catchingUp.keySet().removeIf(it -> !removals(current, it).equals(removals(feed, it)));
      feed = current;
      return repeatSnapshots(client);
    } catch (DefraException e) {
      if (!RequestFailures.isRetryable(e)) {
        throw e;
      }
      LOG.debug("Reading the state of the collections failed: {}", e.getMessage());
      return false;
    }
  }

  private static String removals(ResumePlan.Feed feed, SourcePartition partition) {
    return feed.stateOf(partition).revision().removals();
  }

  private boolean repeatSnapshots(NodeClient client) throws InterruptedException {
    Map<SourcePartition, SourceOffset.Streaming> positions = streams.streamed();
    Map<SourcePartition, SourceOffset.Streaming> due = new HashMap<>();
    positions.forEach((partition, at) -> {
      if (!needsSweep(partition, at) && !needsOtherDocuments(partition, at)) {
        catchingUp.remove(partition);
        adopt(partition, at);
      } else if (at.seq() >= catchingUp.computeIfAbsent(partition, key -> feed.newest())) {
        due.put(partition, at);
      } else {
        dueAt = System.nanoTime() + CATCH_UP_INTERVAL.toNanos();
      }
    });
    if (due.isEmpty()) {
      return false;
    }
    FeedContinuityCheck.requireSame(client, feed, List.copyOf(positions.values()));
    catchingUp.keySet().removeAll(due.keySet());
    streams.remove(due.keySet());
    due.forEach(this::repeat);
    return true;
  }

  /** Returns whether documents are gone without events, and a snapshot can tell consumers that. */
  private boolean needsSweep(SourcePartition partition, SourceOffset at) {
    return hasRemovals(partition, at)
        && takesSnapshots(partition)
        && snapshots.canBeComplete(feed, partition, at);
  }

  private boolean hasRemovals(SourcePartition partition, SourceOffset at) {
    Revision sent = at.lineage().revision();
    return sent.isKnown() && !sent.removals().equals(removals(feed, partition));
  }

  /** Returns whether the view has changed, and a snapshot can bring the topic up to date. */
  private boolean needsOtherDocuments(SourcePartition partition, SourceOffset at) {
    return at.lineage().view().hasChangedDocuments()
        && takesSnapshots(partition)
        && feed.stateOf(partition).exists();
  }

  private boolean takesSnapshots(SourcePartition partition) {
    return settings.format() != OutputFormat.COMMIT
        && settings.snapshotMode() != SnapshotMode.SINCE
        && !settings.start().isWithoutData(partition.collection());
  }

  private void repeat(SourcePartition partition, SourceOffset.Streaming at) {
    LOG.info("Repeating the snapshot of {} after a change without commits", partition);
    CollectionState state = feed.stateOf(partition);
    if (!state.exists()) {
      snapshots.addEmpty(feed, partition, at.withIncremental(null));
      return;
    }
    if (!needsSweep(partition, at)) {
      warnOfRemovals(partition, at);
    }
    View sent = at.lineage().view();
    if (sent.hasChangedReader()) {
      LOG.warn(
          "The connector reads {} with another identity. Documents that only the former identity may read stay in the topic, and miss later changes and erasures. Share them with the new identity, or remove them from the copies",
          partition);
    }
    if (sent.hasChangedDocuments() && settings.filter().listsDocuments()) {
      LOG.warn(
          "Documents of {} that document.include.list or document.exclude.list now leaves out stay in the topic. Remove them from the copies",
          partition);
    }
    long deletedAfter = sent.hasChangedDocuments() ? 0 : at.seq();
    boolean isLossless = settings.omissions().of(partition.collection()).isEmpty();
    Lineage lineage =
        at.lineage()
            .with(state.revision())
            .with(state.view())
            .withCompleteAfter(isLossless ? 0 : SourceOffset.INCOMPLETE);
    snapshots.add(
        feed, partition, SourceOffset.Snapshotting.begin(at.feedId(), deletedAfter).with(lineage));
  }

  /** Stores the collection's state in the offsets of a partition that stays in the stream. */
  private void adopt(SourcePartition partition, SourceOffset.Streaming at) {
    CollectionState state = feed.stateOf(partition);
    Revision sent = at.lineage().revision();
    Revision current = state.revision();
    if (!current.isKnown()) {
      return;
    }
    Lineage lineage =
        at.lineage().evicting(state.evicts()).with(current).with(adoptView(partition, at));
    warnOfRemovals(partition, at);
    if (sent.lacksValuesOf(current) && state.exists()) {
      if (takesSnapshots(partition)) {
        streams.readAgain(partition);
      } else if (settings.format() != OutputFormat.COMMIT) {
        LOG.warn(
            "Documents of {} may have other values after a version switch or a restore. The signal execute-snapshot sends them again",
            partition);
        lineage = lineage.withCompleteAfter(Math.max(lineage.completeAfter(), feed.newest()));
      }
    }
    streams.noteLineage(partition, lineage);
  }

  /** Returns the view for further offsets. Changed documents stay marked until a snapshot. */
  private View adoptView(SourcePartition partition, SourceOffset at) {
    View current = feed.stateOf(partition).view();
    View view =
        CollectionState.withoutFormerChecksum(at.lineage(), settings, partition.collection())
            .merge(current);
    if (view.hasChangedDocuments() && !takesSnapshots(partition) && outdated.add(partition)) {
      LOG.warn(
          "The filter or the identity with which {} is read has changed. The topic lacks the documents that this adds, and keeps those that it removes, until the settings allow a snapshot, as snapshot.mode=initial does",
          partition);
    }
    if (view.hasChangedFields()) {
      LOG.warn(
          "The field lists or masks of {}, its skipped operations or origins, its topic or its key converter have changed. Copies keep the former fields and lack the changes that were skipped or sent elsewhere, until you reset the offsets",
          partition);
    }
    return view.withFieldsOf(current);
  }

  private void warnOfRemovals(SourcePartition partition, SourceOffset at) {
    if (hasRemovals(partition, at)) {
      LOG.warn(
          "Documents of {} may be gone after a truncation, a drop, a migration or a restore. They stay in the topic, because the settings or the collection allow no complete snapshot",
          partition);
    }
  }
}
