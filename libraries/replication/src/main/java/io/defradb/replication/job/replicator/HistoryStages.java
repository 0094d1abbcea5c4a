package io.defradb.replication.job.replicator;

import io.defradb.dag.Block;
import io.defradb.db.CommitReader;
import io.defradb.heap.PeerMemory;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.push.PushLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Splits a document's long commit history into segments that are pushed at the same time, so that
 * the receiving peer fetches them in parallel. A peer without sub-DAG requests fetches the blocks
 * below a pushed commit one after the other, and needs 45 ms for each commit. Therefore the newest
 * commits of all segments are pushed first, at the same time, and the head last.
 *
 * <p>Such a peer also traverses everything below a pushed commit, whether it is stored already or
 * not, and the whole history of a field again for every commit: in total half the square of the
 * height. Therefore segments are short, and the push of a segment is cancelled when its blocks have
 * arrived. Only the push of the head must complete, which then finds all blocks in place.
 *
 * <p>Requires that every commit has a single parent. A segment that arrives late is then below a
 * head and changes nothing.
 *
 * @param segments the segments, oldest first; empty for a short history
 * @param height height of the commit above them, 0 = it is not stored
 */
record HistoryStages(List<Segment> segments, long height) {
  /** Timeout for fetching a segment; a busy peer needs seconds for some commits. */
  static final Duration LIMIT = Duration.ofSeconds(13);

  private static final int COMMITS_MIN = 12;
  private static final int SEGMENT_COMMITS = 4;
  private static final int COMMITS_MAX =
      Math.min(1 << 15, PeerMemory.ofProcess().trackedBlocks() / 4);

  /**
   * A segment: commits from {@code newest} down to {@code oldest}, each the parent of the previous
   * one.
   */
  record Segment(Cid newest, Cid oldest) {}

  HistoryStages {
    segments = List.copyOf(segments);
  }

  /**
   * Returns the segments below {@code tip}.
   *
   * @param isLacking returns whether the receiver probably lacks a commit
   */
  static HistoryStages below(CommitReader commits, Cid tip, Predicate<Cid> isLacking) {
    Optional<Block> head = commits.block(tip);
    List<Cid> history = new ArrayList<>();
    for (Cid next = parent(head);
        next != null && isLacking.test(next) && history.size() < COMMITS_MAX;
        next = parent(commits.block(next))) {
      history.add(next);
    }
    long height = head.map(block -> block.delta().priority()).orElse(0L);
    boolean isStaged =
        history.size() >= COMMITS_MIN || (PushLog.isLong(height) && !history.isEmpty());
    List<Segment> segments = new ArrayList<>();
    int last = isStaged ? (history.size() - 1) / SEGMENT_COMMITS * SEGMENT_COMMITS : -1;
    for (int i = last; i >= 0; i -= SEGMENT_COMMITS) {
      Cid oldest = history.get(Math.min(i + SEGMENT_COMMITS, history.size()) - 1);
      segments.add(new Segment(history.get(i), oldest));
    }
    return new HistoryStages(segments, height);
  }

  /** Returns the parent of a commit, or {@code null} if it has none or several. */
  private static @Nullable Cid parent(Optional<Block> commit) {
    return commit
        .filter(block -> block.heads().size() == 1)
        .map(block -> block.heads().getFirst())
        .orElse(null);
  }
}
