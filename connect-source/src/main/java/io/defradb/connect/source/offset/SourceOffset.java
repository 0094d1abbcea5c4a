package io.defradb.connect.source.offset;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The offset at which a Kafka Connect source partition resumes: a position in a snapshot or in the
 * node's change feed. Connect stores it as a flat map of strings and numbers.
 */
public sealed interface SourceOffset {
  String FEED_ID = "feedId";
  String SEQ = "seq";
  String INDEX = "index";
  String PARTS = "parts";
  String LAST_DOC_ID = "lastDocID";
  String DELETED_AFTER = "deletedAfter";
  String MARKED_AT = "markedAt";
  String MARKED_COMPLETE = "markedComplete";
  String AGAIN = "incremental";
  String SEEN_SEQ = "seenSeq";
  String SEEN_TIME = "seenTime";
  String FORMER = "formerShards";
  String SUPERSEDES = "supersedes";
  String TRANSLATED = "translated";
  String COMPLETE_AFTER = "completeAfter";

  /** The {@link #completeAfter} of a partition that may have omitted anything. */
  long INCOMPLETE = Long.MAX_VALUE;

  String feedId();

  Lineage lineage();

  SourceOffset with(Lineage other);

  /** Returns the feed ID that the events at this offset have. */
  default String publishedFeedId() {
    return lineage().derivedFeeds().publishedId(feedId());
  }

  default long completeAfter() {
    return lineage().completeAfter();
  }

  /** Returns the largest feed number that the offset contains; 0 = none. */
  long lastSeq();

  /** Returns the feed number up to which all deletes of sent documents have been reported. */
  long deletesReportedTo();

  default String supersedes() {
    return lineage().supersedes();
  }

  SourceOffset superseding(String sourcePartitions);

  /** Returns the offset in another hub's feed. {@code seqs} must not translate to a later state. */
  SourceOffset translated(String otherFeedId, LongUnaryOperator seqs);

  /** Returns the offset in a feed that equals its own up to this position. */
  SourceOffset inFeed(String otherFeedId);

  /** Returns an unmodifiable map, which is cheap until it is read. */
  Map<String, Object> toMap();

  /**
   * Identifies an entry of the feed.
   *
   * @param micros when the node applied it, in microseconds since 1970
   */
  record Seen(long seq, long micros) {
    public static Seen of(long seq, Instant time) {
      return new Seen(seq, ChronoUnit.MICROS.between(Instant.EPOCH, time));
    }
  }

  /**
   * The content of the marker with which a repeated snapshot has begun.
   *
   * @param seq no document of the snapshot is older
   * @param isComplete whether a consumer may remove the documents that the snapshot lacks
   */
  record Mark(long seq, boolean isComplete) {
    public Mark completeIf(boolean isStillComplete) {
      return new Mark(seq, isComplete && isStillComplete);
    }
  }

  /**
   * A position in the feed.
   *
   * @param seq everything up to this number has been read
   * @param index number of events of the next transaction that have been sent already
   * @param parts parts of the snapshot; entries that they already contain are skipped
   * @param again the text of a running snapshot's {@link IncrementalPosition}; {@code null} = no
   *     such snapshot
   * @param seen last entry of this partition; {@code null} = unknown
   */
  record Streaming(
      String feedId,
      long seq,
      int index,
      SnapshotParts parts,
      @Nullable String again,
      @Nullable Seen seen,
      Lineage lineage)
      implements SourceOffset {
    public Streaming(
        String feedId,
        long seq,
        int index,
        SnapshotParts parts,
        @Nullable String again,
        @Nullable Seen seen) {
      this(feedId, seq, index, parts, again, seen, Lineage.NONE);
    }

    public Streaming(String feedId, long seq, int index, SnapshotParts parts) {
      this(feedId, seq, index, parts, null, null);
    }

    /** Returns a later position in the same feed. */
    public Streaming readTo(long seq, int index, @Nullable Seen seen) {
      boolean isPast = parts.isEmpty() || seq >= parts.lastSeq();
      SnapshotParts left = isPast ? SnapshotParts.NONE : parts;
      return new Streaming(feedId, seq, index, left, again, seen, lineage);
    }

    public Streaming withCompleteAfter(long after) {
      return with(lineage.withCompleteAfter(after));
    }

    @Override
    public Streaming with(Lineage other) {
      return new Streaming(feedId, seq, index, parts, again, seen, other);
    }

    public Streaming withIncremental(@Nullable String position) {
      return new Streaming(feedId, seq, index, parts, position, seen, lineage);
    }

    @Override
    public Streaming superseding(String sourcePartitions) {
      return with(lineage.superseding(sourcePartitions));
    }

    @Override
    public long lastSeq() {
      return Math.max(seq, parts.lastSeq());
    }

    @Override
    public long deletesReportedTo() {
      return seq;
    }

    @Override
    public Streaming inFeed(String otherFeedId) {
      return new Streaming(otherFeedId, seq, index, parts, again, seen, lineage);
    }

    @Override
    public Streaming translated(String otherFeedId, LongUnaryOperator seqs) {
      return new Streaming(
          otherFeedId,
          seqs.applyAsLong(seq),
          0,
          parts.map(seqs),
          again,
          null,
          lineage.translated());
    }

    @Override
    public Map<String, Object> toMap() {
      return new OffsetMap(this::entries);
    }

    private Map<String, Object> entries() {
      Map<String, Object> map = new LinkedHashMap<>();
      map.put(FEED_ID, feedId);
      map.put(SEQ, seq);
      if (index > 0) {
        map.put(INDEX, (long) index);
      }
      if (!parts.parts().isEmpty()) {
        map.put(PARTS, SnapshotParts.toText(parts.parts()));
      }
      if (again != null) {
        map.put(AGAIN, again);
      }
      if (seen != null) {
        map.put(SEEN_SEQ, seen.seq());
        map.put(SEEN_TIME, seen.micros());
      }
      putFormer(map, this, parts);
      return map;
    }
  }

  /**
   * A position in a snapshot.
   *
   * @param parts parts so far, of which the last one is open; empty = not begun
   * @param lastDocId last existing document that was sent; empty = none yet
   * @param deletedAfter before existing documents, the snapshot reports those that were deleted
   *     after this feed number; {@link Long#MAX_VALUE} = none, as in the first snapshot of a
   *     partition
   * @param mark {@code null} if no marker was sent for this shard and feed
   */
  record Snapshotting(
      String feedId,
      SnapshotParts parts,
      String lastDocId,
      long deletedAfter,
      @Nullable Mark mark,
      Lineage lineage)
      implements SourceOffset {
    public Snapshotting(String feedId, SnapshotParts parts, String lastDocId, long deletedAfter) {
      this(feedId, parts, lastDocId, deletedAfter, null, Lineage.NONE);
    }

    /** Returns a snapshot that has not begun. */
    public static Snapshotting begin(String feedId, long deletedAfter) {
      return new Snapshotting(feedId, SnapshotParts.NONE, "", deletedAfter);
    }

    @Override
    public long lastSeq() {
      return parts.lastSeq();
    }

    public Snapshotting withCompleteAfter(long after) {
      return with(lineage.withCompleteAfter(after));
    }

    @Override
    public Snapshotting with(Lineage other) {
      return new Snapshotting(feedId, parts, lastDocId, deletedAfter, mark, other);
    }

    public Snapshotting marked(@Nullable Mark other) {
      return new Snapshotting(feedId, parts, lastDocId, deletedAfter, other, lineage);
    }

    /** Returns whether documents of the partition were published before this snapshot. */
    public boolean isRepeated() {
      return deletedAfter < Long.MAX_VALUE;
    }

    /** Returns the feed position at which streaming begins after the snapshot. */
    public Streaming end(SnapshotParts parts) {
      return new Streaming(feedId, parts.firstSeq(), 0, parts, null, null, lineage);
    }

    /** Returns the feed number after which the rest of the snapshot must report deletes. */
    public long deletesLeftAfter() {
      boolean isFirst = lastDocId.isEmpty() || deletedAfter == Long.MAX_VALUE;
      return isFirst ? deletedAfter : parts.seqOf(lastDocId);
    }

    @Override
    public Snapshotting superseding(String sourcePartitions) {
      return with(lineage.superseding(sourcePartitions));
    }

    @Override
    public long deletesReportedTo() {
      return Math.min(deletedAfter, parts.firstSeq());
    }

    @Override
    public Snapshotting inFeed(String otherFeedId) {
      return new Snapshotting(otherFeedId, parts, lastDocId, deletedAfter, null, lineage);
    }

    @Override
    public Snapshotting translated(String otherFeedId, LongUnaryOperator seqs) {
      long deleted = deletedAfter == Long.MAX_VALUE ? deletedAfter : seqs.applyAsLong(deletedAfter);
      return new Snapshotting(
          otherFeedId, parts.map(seqs), lastDocId, deleted, null, lineage.translated());
    }

    @Override
    public Map<String, Object> toMap() {
      return new OffsetMap(this::entries);
    }

    private Map<String, Object> entries() {
      Map<String, Object> map = new LinkedHashMap<>();
      map.put(FEED_ID, feedId);
      map.put(PARTS, SnapshotParts.toText(parts.parts()));
      map.put(LAST_DOC_ID, lastDocId);
      if (deletedAfter < Long.MAX_VALUE) {
        map.put(DELETED_AFTER, deletedAfter);
      }
      if (mark != null) {
        map.put(MARKED_AT, mark.seq());
        map.put(MARKED_COMPLETE, mark.isComplete());
      }
      putFormer(map, this, parts);
      return map;
    }
  }

  private static void putFormer(Map<String, Object> map, SourceOffset offset, SnapshotParts parts) {
    if (!parts.former().isEmpty()) {
      map.put(FORMER, FormerShard.toText(parts.former()));
    }
    offset.lineage().addTo(map);
  }

  /**
   * Parses a stored offset; {@code null} for a partition that was never read. Throws {@code
   * IllegalArgumentException} with the reason.
   */
  static @Nullable SourceOffset parse(@Nullable Map<String, ?> map) {
    if (map == null) {
      return null;
    }
    if (!(map.get(FEED_ID) instanceof String feedId) || feedId.isEmpty()) {
      throw new IllegalArgumentException("an offset has a feedId");
    }
    SnapshotParts parts =
        map.get(PARTS) instanceof String text ? SnapshotParts.parse(text) : SnapshotParts.NONE;
    if (map.get(FORMER) instanceof String text) {
      parts = new SnapshotParts(parts.parts(), FormerShard.parse(text));
    }
    Lineage lineage = Lineage.parse(map);
    if (map.get(LAST_DOC_ID) instanceof String lastDocId) {
      if (parts.isEmpty()) {
        throw new IllegalArgumentException(
            "an offset with a lastDocID has the parts of its snapshot, written seq:lastDocID");
      }
      long deletedAfter =
          map.get(DELETED_AFTER) instanceof Number number ? number.longValue() : Long.MAX_VALUE;
      Mark mark =
          map.get(MARKED_AT) instanceof Number seq
              ? new Mark(seq.longValue(), Boolean.TRUE.equals(map.get(MARKED_COMPLETE)))
              : null;
      return new Snapshotting(feedId, parts, lastDocId, deletedAfter, mark, lineage);
    }
    if (map.get(SEQ) instanceof Number seq && seq.longValue() >= 0) {
      int index = map.get(INDEX) instanceof Number number ? number.intValue() : 0;
      String again = map.get(AGAIN) instanceof String text ? text : null;
      Seen seen =
          map.get(SEEN_SEQ) instanceof Number seenSeq && map.get(SEEN_TIME) instanceof Number micros
              ? new Seen(seenSeq.longValue(), micros.longValue())
              : null;
      return new Streaming(feedId, seq.longValue(), index, parts, again, seen, lineage);
    }
    throw new IllegalArgumentException("an offset has a seq, which is a number of 0 or more");
  }
}
