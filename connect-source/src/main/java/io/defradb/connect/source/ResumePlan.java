package io.defradb.connect.source;

import io.defradb.connect.source.offset.DerivedFeeds;
import io.defradb.connect.source.offset.Lineage;
import io.defradb.connect.source.offset.SnapshotParts;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.settings.SnapshotStart;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.settings.SourceSettings.OutputFormat;
import io.defradb.connect.source.settings.SourceSettings.SnapshotMode;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Decides for each Kafka Connect source partition whether to resume streaming or to take a
 * snapshot, from its stored offset, the node's change feed and the snapshot mode. For one thread.
 */
final class ResumePlan {
  private static final long ALL_DELETED = 0;
  private static final long NONE_DELETED = Long.MAX_VALUE;

  /**
   * The current state of the node's feed.
   *
   * @param newest its largest sequence number
   * @param oldestImage entries before this number have lost their images and contain only commits
   * @param isPartial whether the feed may not report all documents, because the node has evicted
   *     entries, or continues the feed of a backup
   * @param timeSeq the position at {@code snapshot.since.timestamp}, if a partition needs it
   * @param collections by name
   */
  record Feed(
      String id,
      long newest,
      long oldestImage,
      boolean isPartial,
      long timeSeq,
      RestoredFeed restored,
      Map<String, CollectionState> collections) {

    Feed(String id, long newest, long oldestImage) {
      this(id, newest, oldestImage, false, 0, new RestoredFeed(id, Map.of()), Map.of());
    }

    Feed withTimeSeq(long seq) {
      return new Feed(id, newest, oldestImage, isPartial, seq, restored, collections);
    }

    /** Returns where partitions without an offset begin in the mode {@code since}. */
    long since(SnapshotStart start) {
      return start.sinceTime() == null ? start.since() : timeSeq;
    }

    CollectionState stateOf(SourcePartition partition) {
      return collections.getOrDefault(partition.collection(), CollectionState.UNKNOWN);
    }
  }

  private final SourceSettings settings;
  private final SnapshotMode mode;
  private final Feed feed;
  private final Map<SourcePartition, SourceOffset> stored;
  private final boolean isReadAgain;
  private final boolean isPutBack;
  private final DerivedFeeds derivedFeeds;
  private final Set<SourcePartition> published;
  private final Map<SourcePartition, Lineage> lineages = new HashMap<>();
  private final Map<SourcePartition, Boolean> replays = new HashMap<>();
  private final Map<SourcePartition, SourceOffset.Streaming> streamed = new LinkedHashMap<>();
  private final Map<SourcePartition, SourceOffset.Snapshotting> unread = new LinkedHashMap<>();
  private final Map<SourcePartition, SourceOffset.Streaming> begun = new LinkedHashMap<>();

  /**
   * @param stored offsets of the partitions that have one
   * @param isReadAgain whether the partitions cannot resume; only the lasting facts of their
   *     offsets are then used
   * @param known the latest derived IDs in any offset, or in the memory of the task or a node
   * @param published the partitions that a node knows to have been published
   * @throws ConnectException if an operator must decide, because the stored offsets belong to
   *     another feed, or the start lies beyond the end of this one
   */
  ResumePlan(
      SourceSettings settings,
      List<SourcePartition> sourcePartitions,
      Map<SourcePartition, SourceOffset> stored,
      Feed feed,
      boolean isReadAgain,
      DerivedFeeds known,
      Set<SourcePartition> published) {
    this.settings = settings;
    this.mode = settings.snapshotMode();
    this.feed = feed;
    this.stored = isReadAgain ? Map.of() : stored;
    this.isReadAgain = isReadAgain;
    this.published = published;
    stored.forEach((partition, offset) -> lineages.put(partition, offset.lineage().restarted()));
    this.isPutBack = lastRead(this.stored.values(), feed, known) > feed.newest();
    this.derivedFeeds = isPutBack ? known.next(feed.id()) : known;
    for (SourcePartition sourcePartition : sourcePartitions) {
      SourceOffset offset = this.stored.get(sourcePartition);
      if (offset == null) {
        begin(sourcePartition);
      } else {
        resume(sourcePartition, offset);
      }
    }
    streamed.replaceAll((partition, at) -> at.with(lineage(partition, at)));
    begun.replaceAll(streamed::getOrDefault);
    unread.replaceAll((partition, at) -> at.with(lineage(partition, at)));
  }

  /**
   * Returns whether an offset was reached before the feed last reused sequence numbers. An offset
   * that an operator has written counts as current.
   */
  static boolean isSuperseded(SourceOffset offset, DerivedFeeds latest) {
    Lineage lineage = offset.lineage();
    return lineage.isSealed()
        && lineage.derivedFeeds().generation(offset.feedId()) < latest.generation(offset.feedId());
  }

  private Lineage lineage(SourcePartition partition, SourceOffset start) {
    CollectionState state = feed.stateOf(partition);
    Lineage lineage =
        start
            .lineage()
            .withCompleteAfter(completeAfter(partition, start))
            .with(derivedFeeds)
            .with(
                CollectionState.withoutFormerChecksum(
                        start.lineage(), settings, partition.collection())
                    .merge(state.view()))
            .evicting(state.evicts());
    return lineage.revision().isKnown() ? lineage : lineage.with(state.revision());
  }

  /**
   * Returns the sequence number after which the partition omits nothing, with the current settings.
   */
  private long completeAfter(SourcePartition partition, SourceOffset start) {
    if (!settings.omissions().of(partition.collection()).isEmpty()) {
      return SourceOffset.INCOMPLETE;
    }
    if (start.completeAfter() != SourceOffset.INCOMPLETE) {
      boolean skipsEvicted = start instanceof SourceOffset.Streaming at && at.seq() == 0;
      return Math.max(start.completeAfter(), skipsEvicted ? feed.oldestImage() - 1 : 0);
    }
    if (start instanceof SourceOffset.Streaming at) {
      // The end of a partly sent transaction is unknown, and position 0 skips expired entries.
      return at.index() > 0 ? feed.newest() : Math.max(at.lastSeq(), feed.oldestImage() - 1);
    }
    return start.lastSeq();
  }

  /** Returns whether the feed may have reused the sequence numbers of stored offsets. */
  boolean isRestored() {
    return isPutBack
        || stored.values().stream().anyMatch(offset -> isSuperseded(offset, derivedFeeds));
  }

  DerivedFeeds derivedFeeds() {
    return derivedFeeds;
  }

  /**
   * Returns the partitions in {@link #streamed} whose start may skip erasures of published
   * documents, and whether they also send the earlier deletes.
   */
  Map<SourcePartition, Boolean> replays() {
    return replays;
  }

  /** Returns the partitions that need no snapshot. */
  Map<SourcePartition, SourceOffset.Streaming> streamed() {
    return streamed;
  }

  /** Returns the partitions that need a snapshot, and where it begins or resumes. */
  Map<SourcePartition, SourceOffset.Snapshotting> unread() {
    return unread;
  }

  /**
   * Returns the partitions in {@link #streamed} that begin at the current end of the feed. Their
   * offsets must be stored at once, because the end will have moved after a restart.
   */
  Map<SourcePartition, SourceOffset.Streaming> begun() {
    return begun;
  }

  private void begin(SourcePartition sourcePartition) {
    if (mode == SnapshotMode.SINCE) {
      stream(sourcePartition, since());
    } else if (settings.start().isWithoutData(sourcePartition.collection())) {
      begun.put(sourcePartition, stream(sourcePartition, lowestPosition()));
    } else {
      boolean isRepeated = isReadAgain || published.contains(sourcePartition);
      snapshot(
          sourcePartition, newSnapshot(sourcePartition, isRepeated ? ALL_DELETED : NONE_DELETED));
    }
  }

  /** Returns the largest number of a feed that any partition has read. */
  static long lastRead(Collection<SourceOffset> offsets, Feed feed, DerivedFeeds latest) {
    return offsets.stream()
        .filter(offset -> offset.feedId().equals(feed.id()) && !isSuperseded(offset, latest))
        .mapToLong(SourceOffset::lastSeq)
        .max()
        .orElse(0);
  }

  private void resume(SourcePartition sourcePartition, SourceOffset offset) {
    boolean isForeign = !offset.feedId().equals(feed.id());
    if (isForeign && !mode.isRepeated()) {
      throw new ConnectException(
          "The node at "
              + settings.node().url()
              + " has feed "
              + feed.id()
              + ", but the offset of "
              + sourcePartition
              + " is of feed "
              + offset.feedId()
              + ": it was purged or restored, or is another node, or it may have lost writes in a"
              + " crash (see its log, and --durability sync). Set"
              + " snapshot.mode=when_needed for a new snapshot, or alter the offsets.");
    }
    if (isPutBack && !mode.isRepeated()) {
      throw new ConnectException(
          "The feed of the node at "
              + settings.node().url()
              + " ends at seq "
              + feed.newest()
              + ", but has been read up to "
              + lastRead(stored.values(), feed, DerivedFeeds.NONE)
              + ": the node was restored from an older backup, and reuses sequence numbers. Stop it"
              + " and run defradb renew-feed; set snapshot.mode=when_needed for a new snapshot.");
    }
    boolean isReused = isPutBack || isSuperseded(offset, derivedFeeds);
    if (isReused && !mode.isRepeated()) {
      throw new ConnectException(
          "The offset of "
              + sourcePartition
              + " is from before the node at "
              + settings.node().url()
              + " was replaced by an older copy. Set snapshot.mode=when_needed for a new snapshot.");
    }
    if (isForeign || isReused) {
      snapshot(sourcePartition, newSnapshot(sourcePartition, ALL_DELETED));
    } else if (mode == SnapshotMode.ALWAYS || isExpired(sourcePartition, offset)) {
      snapshot(sourcePartition, newSnapshot(sourcePartition, offset.deletesReportedTo()));
    } else if (offset instanceof SourceOffset.Snapshotting left) {
      snapshot(sourcePartition, left);
    } else {
      streamed.put(sourcePartition, (SourceOffset.Streaming) offset);
      if (!offset.lineage().isSealed() && published.contains(sourcePartition)) {
        replays.put(sourcePartition, false); // the operator may have skipped a delete on purpose
      }
    }
  }

  /**
   * Returns whether the images of the next entries have expired. In other modes the feed reports
   * this when it is read.
   */
  private boolean isExpired(SourcePartition sourcePartition, SourceOffset offset) {
    return mode == SnapshotMode.WHEN_NEEDED
        && settings.format() != OutputFormat.COMMIT
        && !settings.start().isWithoutData(sourcePartition.collection())
        && offset instanceof SourceOffset.Streaming at
        && at.seq() + 1 < feed.oldestImage();
  }

  /**
   * Returns a snapshot from the beginning. If documents were sent before, it must also report those
   * that were deleted since, because no other event does.
   */
  private SourceOffset.Snapshotting newSnapshot(
      SourcePartition sourcePartition, long deletedAfter) {
    return SourceOffset.Snapshotting.begin(feed.id(), deletedAfter)
        .with(lineages.getOrDefault(sourcePartition, Lineage.NONE));
  }

  /** Starts a snapshot. For commits, that is the feed from its beginning. */
  private void snapshot(SourcePartition sourcePartition, SourceOffset.Snapshotting from) {
    if (settings.format() == OutputFormat.COMMIT) {
      stream(sourcePartition, 0);
    } else {
      unread.put(sourcePartition, from);
    }
  }

  private SourceOffset.Streaming stream(SourcePartition sourcePartition, long seq) {
    SourceOffset.Streaming from =
        new SourceOffset.Streaming(feed.id(), seq, 0, SnapshotParts.NONE)
            .with(lineages.getOrDefault(sourcePartition, Lineage.NONE));
    streamed.put(sourcePartition, from);
    if (published.contains(sourcePartition)) {
      // If fields are the key, an old delete could remove a later document with the same key.
      boolean isKeyedByDocId =
          settings.eventFormat().keys().of(sourcePartition.collection()).isEmpty();
      replays.put(sourcePartition, isKeyedByDocId && settings.format() != OutputFormat.COMMIT);
    }
    return from;
  }

  /**
   * Returns the configured start. If its entries have expired, the feed reports this when it is
   * read.
   */
  private long since() {
    long since = feed.since(settings.start());
    if (since > feed.newest()) {
      throw new ConnectException(
          "The feed of the node at "
              + settings.node().url()
              + " ends at seq "
              + feed.newest()
              + ", before the snapshot.since.seq that is set, "
              + since
              + ".");
    }
    return since;
  }

  /**
   * Returns the position that all partitions have reached. A collection that is found later begins
   * there, so that none of its changes is missed.
   */
  private long lowestPosition() {
    long reached = feed.newest();
    for (SourceOffset offset : stored.values()) {
      if (offset instanceof SourceOffset.Streaming at
          && at.feedId().equals(feed.id())
          && !isSuperseded(at, derivedFeeds)) {
        reached = Math.min(reached, at.seq());
      }
    }
    return reached;
  }
}
