package io.defradb.connect.consumer;

import java.util.Set;

/**
 * Decides what happens to the rows of a table when its topic continues with another feed. A new
 * feed may belong to a node that never had these documents, and the table may be their only copy.
 * So rows are removed only for a feed that the operator has named.
 *
 * @param keepsRows whether the rows of other feeds stay; otherwise the writer stops
 * @param replacingFeeds the IDs of the feeds that remove the rows of the feed before them
 */
public record FormerFeeds(boolean keepsRows, Set<String> replacingFeeds) {
  /** The outcome of a change of another feed than the current feed. */
  public enum Verdict {
    APPLIED,
    /** The change was made before the current feed began, which has replaced its feed. */
    REPLACED,
    /** The operator must say whether the documents of its feed stay. */
    UNDECIDED
  }

  /** Returns whether the operator has decided about the rows of the feeds before this feed. */
  public boolean isDecided(String current) {
    return keepsRows || replacingFeeds.contains(current);
  }

  /**
   * Judges a change of another feed. Partitions are read in any order.
   *
   * @param isEarlier whether it was made before the current feed began
   */
  public Verdict judge(String current, boolean isEarlier, boolean isDelete) {
    if (isEarlier && replacingFeeds.contains(current)) {
      return Verdict.REPLACED;
    }
    if (keepsRows) {
      return Verdict.APPLIED;
    }
    return isEarlier && isDelete ? Verdict.REPLACED : Verdict.UNDECIDED;
  }

  /** Returns the causes of a new feed, and the two ways to continue in a writer's own words. */
  public static String question(String howToKeep, String howToRemove) {
    return ("the node was replaced, purged, restored or copied back, or has crashed with its machine."
            + " No row was removed. To keep the rows, %s. To remove them, only if the node has every"
            + " document that the table should have, %s. Sources of several nodes need defradb.groups")
        .formatted(howToKeep, howToRemove);
  }
}
