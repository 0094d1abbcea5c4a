package io.defradb.replication.protocol.push;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;

/** Ends a fetch whose history is longer than this node would keep. Thread-safe. */
final class HistoryLength {
  private final long storedHeight;
  private final long commitsMax;
  private long commits;
  private long height;

  /** {@code storedHeight} is that of the stored document; 0 if there is none. */
  HistoryLength(long storedHeight, long commitsMax) {
    this.storedHeight = storedHeight;
    this.commitsMax = commitsMax;
  }

  static HistoryLength unlimited() {
    return new HistoryLength(0, Long.MAX_VALUE);
  }

  /** Notes a block that is not applied, and returns whether to follow its links. */
  synchronized boolean follows(Block block) {
    if (block.delta() instanceof Delta.Composite commit) {
      commits++;
      height = Math.max(height, commit.priority());
    }
    return !isExceeded();
  }

  synchronized boolean isExceeded() {
    return Math.max(commits, height - storedHeight) > commitsMax;
  }
}
