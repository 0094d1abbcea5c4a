package io.defradb.replication.job.replicator;

import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.push.PushLog;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The heads (newest commits) of one document or collection, which are pushed to a peer and
 * acknowledged as a unit.
 *
 * @param name the DocID or collection ID
 * @param stages segments of a long history, see {@link HistoryStages}; pushed first, and their
 *     failures are ignored
 * @param logs the head commits, pushed one after the other
 * @param height height of the highest head, 0 for a peer that traverses only what it lacks
 */
record PushItem(String name, List<Stage> stages, List<PushLog> logs, long height) {
  /**
   * The newest commit of a segment of a long history.
   *
   * @param last blocks that the peer requests last; then it has the whole segment
   */
  record Stage(PushLog log, Set<Cid> last) {
    Stage {
      last = Set.copyOf(last);
    }
  }

  private static final long VISITS_A_MILLISECOND = 5;

  PushItem {
    stages = List.copyOf(stages);
    logs = List.copyOf(logs);
  }

  PushItem(String name, List<PushLog> logs) {
    this(name, List.of(), logs, 0);
  }

  /** Returns whether the push takes the peer so long that others should not wait for it. */
  boolean isLong() {
    return PushLog.isLong(height);
  }

  /** Returns the minimum timeout for a busy peer, which traverses the history once per commit. */
  Duration timeoutMin() {
    return Duration.ofMillis(height * height / 2 / VISITS_A_MILLISECOND);
  }

  /** Returns the item for a peer that has stored it before: without the blocks below its heads. */
  PushItem headsOnly() {
    return new PushItem(name, logs.stream().map(PushLog::headOnly).toList());
  }
}
