package io.defradb.connect.source;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.source.offset.SnapshotParts;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.settings.SnapshotStart;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.settings.SourceSettings.OutputFormat;
import io.defradb.connect.source.settings.SourceSettings.SnapshotMode;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
   */
  record Feed(String id, long newest, long oldestImage, boolean isPartial, long timeSeq) {
    Feed(String id, long newest, long oldestImage, boolean isPartial) {
      this(id, newest, oldestImage, isPartial, 0);
    }

    Feed(String id, long newest, long oldestImage) {
      this(id, newest, oldestImage, false);
    }

    Feed withTimeSeq(long seq) {
      return new Feed(id, newest, oldestImage, isPartial, seq);
    }

    /** Returns where partitions without an offset begin in the mode {@code since}. */
    long since(SnapshotStart start) {
      return start.sinceTime() == null ? start.since() : timeSeq;
    }

    static Feed parse(JsonNode info) {
      return new Feed(
          info.path("feedId").asText(),
          info.path("newestSeq").asLong(),
          info.path("oldestImageSeq").asLong(),
          info.path("oldestSeq").asLong() > 1 || info.has("restoredFrom"));
    }
  }

  private final SourceSettings settings;
  private final SnapshotMode mode;
  private final Feed feed;
  private final Map<SourcePartition, SourceOffset> stored;
  private final boolean isReadAgain;
  private final boolean isPutBack;
  private final Map<SourcePartition, String> supersedes = new HashMap<>();
  private final Map<SourcePartition, SourceOffset.Streaming> streamed = new LinkedHashMap<>();
  private final Map<SourcePartition, SourceOffset.Snapshotting> unread = new LinkedHashMap<>();
  private final Map<SourcePartition, SourceOffset.Streaming> begun = new LinkedHashMap<>();

  /**
   * @param stored offsets of the partitions that have one
   * @param isReadAgain whether the partitions cannot resume; their offsets then only show which
   *     other partitions they have replaced
   * @throws ConnectException if an operator must decide, because the stored offsets belong to
   *     another feed, or the start lies beyond the end of this one
   */
  ResumePlan(
      SourceSettings settings,
      List<SourcePartition> sourcePartitions,
      Map<SourcePartition, SourceOffset> stored,
      Feed feed,
      boolean isReadAgain) {
    this.settings = settings;
    this.mode = settings.snapshotMode();
    this.feed = feed;
    this.stored = isReadAgain ? Map.of() : stored;
    this.isReadAgain = isReadAgain;
    stored.forEach(
        (sourcePartition, offset) -> supersedes.put(sourcePartition, offset.supersedes()));
    this.isPutBack = lastRead() > feed.newest();
    for (SourcePartition sourcePartition : sourcePartitions) {
      SourceOffset offset = this.stored.get(sourcePartition);
      if (offset == null) {
        begin(sourcePartition);
      } else {
        resume(sourcePartition, offset);
      }
    }
    streamed.replaceAll((partition, at) -> at.withCompleteAfter(completeAfter(partition, at)));
    begun.replaceAll(streamed::getOrDefault);
    unread.replaceAll((partition, at) -> at.withCompleteAfter(completeAfter(partition, at)));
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

  /** Returns whether the feed ends before the stored offsets. */
  boolean isRestored() {
    return isPutBack;
  }

  /** Returns the partitions that are streamed at once. */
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
      snapshot(
          sourcePartition, newSnapshot(sourcePartition, isReadAgain ? ALL_DELETED : NONE_DELETED));
    }
  }

  /** Returns the largest number of this feed that any partition has read. */
  private long lastRead() {
    return stored.values().stream()
        .filter(offset -> offset.feedId().equals(feed.id()))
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
              + lastRead()
              + ": the node was restored from an older backup, and reuses sequence numbers. Stop it"
              + " and run defradb renew-feed; set snapshot.mode=when_needed for a new snapshot.");
    }
    if (isForeign || isPutBack) {
      snapshot(sourcePartition, newSnapshot(sourcePartition, ALL_DELETED));
    } else if (mode == SnapshotMode.ALWAYS || isExpired(sourcePartition, offset)) {
      snapshot(sourcePartition, newSnapshot(sourcePartition, offset.deletesReportedTo()));
    } else if (offset instanceof SourceOffset.Snapshotting left) {
      snapshot(sourcePartition, left);
    } else {
      streamed.put(sourcePartition, (SourceOffset.Streaming) offset);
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
        .superseding(supersedes.getOrDefault(sourcePartition, ""));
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
            .superseding(supersedes.getOrDefault(sourcePartition, ""));
    streamed.put(sourcePartition, from);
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
      if (offset instanceof SourceOffset.Streaming at && at.feedId().equals(feed.id())) {
        reached = Math.min(reached, at.seq());
      }
    }
    return reached;
  }
}
