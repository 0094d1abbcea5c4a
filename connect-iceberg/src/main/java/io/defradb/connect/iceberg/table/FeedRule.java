package io.defradb.connect.iceberg.table;

import io.defradb.connect.iceberg.event.Change;
import java.util.Comparator;
import java.util.HashSet;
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

  /** The outcome of a change under this rule. */
  enum Verdict {
    APPLIED,
    /** The change was made before the current feed began, which has replaced its feed. */
    REPLACED,
    /** The operator must say whether the documents of its feed stay. */
    UNDECIDED
  }

  /**
   * Returns the position with the newest feed of these changes. The newer feed is the one whose
   * events were made later, not read later, because partitions are read in any order.
   */
  Position advance(Position before, List<Change.Write> changes) {
    String current = before.feed();
    Set<String> past = new HashSet<>(before.pastFeeds());
    long since = before.feedSince();
    long latest = before.feedMillis();
    for (Change.Write change :
        changes.stream().sorted(Comparator.comparingLong(Change.Write::millis)).toList()) {
      if (change.isPartial() || change.millis() < before.feedMillis()) {
        continue;
      }
      if (!current.equals(change.feed())) {
        past.add(current);
        current = change.feed();
        since = change.millis();
      }
      latest = change.millis();
    }
    if (!replacingFeeds.contains(current)) {
      past.retainAll(before.pastFeeds());
    }
    past.remove("");
    past.remove(current);
    return before.withFeed(current, since, latest, past);
  }

  /** Returns whether the operator has decided about the rows of other feeds than the current. */
  boolean isDecided(Position position) {
    return keepsRows || replacingFeeds.contains(position.feed());
  }

  Verdict judge(Position position, Change.Write change) {
    if (change.isPartial() || change.feed().equals(position.feed())) {
      return Verdict.APPLIED;
    }
    boolean isEarlier = change.millis() < position.feedSince();
    if (isEarlier
        && (position.pastFeeds().contains(change.feed())
            || replacingFeeds.contains(position.feed()))) {
      return Verdict.REPLACED;
    }
    if (keepsRows) {
      return Verdict.APPLIED;
    }
    return isEarlier && change.document() == null ? Verdict.REPLACED : Verdict.UNDECIDED;
  }

  /** Returns the failure that asks the operator to decide on the rows of a former feed. */
  static UnusableTableException undecided(TableVersion version, String former, String next) {
    return version.unusable(
        ("has documents of the feed %s, but its topic continues with the feed %s: the node was"
                + " replaced, purged, restored or copied back, or has crashed with its machine. No row was"
                + " removed. To keep the rows, set iceberg.tables.keep-former-feeds=true. To remove"
                + " them, only if the node has every document that the table should have, add %2$s to"
                + " iceberg.tables.replacing-feeds. Sources of several nodes need defradb.groups")
            .formatted(former, next));
  }
}
