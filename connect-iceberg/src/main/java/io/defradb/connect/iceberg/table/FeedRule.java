package io.defradb.connect.iceberg.table;

import io.defradb.connect.iceberg.event.Change;
import java.util.List;
import java.util.Set;

/**
 * Decides what happens to the rows of a table when its topic continues with another feed. A new
 * feed may belong to a node that never had these documents, and the table may be their only copy.
 * So rows are removed only for a feed that the operator has named.
 *
 * @param keepsRows whether the rows of other feeds stay; otherwise the writer stops
 * @param replacingFeeds the IDs of the feeds that remove the rows of the feed before them
 */
public record FeedRule(boolean keepsRows, Set<String> replacingFeeds) {
  public FeedRule {
    replacingFeeds = Set.copyOf(replacingFeeds);
  }

  /** Returns the position with the newest feed of these changes. */
  Position advance(Position before, List<Change.Write> changes) {
    Position next = before.withFeedOf(changes);
    return replacingFeeds.contains(next.feed()) ? next : next.withPastFeeds(before.pastFeeds());
  }

  /** Returns whether the operator has decided about the rows of other feeds than the current. */
  boolean isDecided(Position position) {
    return keepsRows || replacingFeeds.contains(position.feed());
  }

  /** Returns whether a change is applied to the table. */
  boolean accepts(Position position, Change.Write change) {
    return change.isPartial()
        || change.feed().equals(position.feed())
        || (keepsRows
            && !replacingFeeds.contains(position.feed())
            && !position.pastFeeds().contains(change.feed()));
  }
}
