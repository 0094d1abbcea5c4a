package io.defradb.connect.iceberg.table;

import io.defradb.connect.consumer.FormerFeeds;
import io.defradb.connect.consumer.FormerFeeds.Verdict;
import io.defradb.connect.iceberg.event.Change;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Applies the rule for {@link FormerFeeds} to the position of a table.
 *
 * @param keepsRows whether the rows of other feeds stay; otherwise the writer stops
 * @param replacingFeeds the IDs of the feeds that remove the rows of the feed before them
 */
public record FeedRule(boolean keepsRows, Set<String> replacingFeeds) {
  public FeedRule {
    replacingFeeds = Set.copyOf(replacingFeeds);
  }

  private FormerFeeds decisions() {
    return new FormerFeeds(keepsRows, replacingFeeds);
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
    return decisions().isDecided(position.feed());
  }

  Verdict judge(Position position, Change.Write change) {
    if (change.isPartial() || change.feed().equals(position.feed())) {
      return Verdict.APPLIED;
    }
    boolean isEarlier = change.millis() < position.feedSince();
    return isEarlier && position.pastFeeds().contains(change.feed())
        ? Verdict.REPLACED
        : decisions().judge(position.feed(), isEarlier, change.document() == null);
  }

  /** Returns the failure that asks the operator to decide on the rows of a former feed. */
  static UnusableTableException undecided(TableVersion version, String former, String next) {
    return version.unusable(
        "has documents of the feed %s, but its topic continues with the feed %s: "
                .formatted(former, next)
            + FormerFeeds.question(
                "set iceberg.tables.keep-former-feeds=true",
                "add " + next + " to iceberg.tables.replacing-feeds"));
  }
}
