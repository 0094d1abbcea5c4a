package io.defradb.simulation.lake;

import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Violation;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** Records the accidents and the operator's decisions that the judge of the tables must know. */
final class Incidents {
  /** The hub of each feed that has had the source's address. */
  final Map<String, Member> feeds = new HashMap<>();

  /** The feeds that the operator has allowed to remove the rows of other feeds. */
  final Set<String> replacingFeeds = new LinkedHashSet<>();

  /** The collections in which the operator has confirmed a sweep. */
  final Set<String> confirmedSweeps = new HashSet<>();

  /** The feeds that were copied back under a running source, which then derives another ID. */
  final Set<String> copiedFeeds = new HashSet<>();

  boolean keepsFormerFeeds;
  boolean keepsUnsweptRows;

  boolean wereOffsetsMovedBack;
  boolean wasStockTruncated;

  boolean wasMaskChanged;

  /** Returns the hub of a feed ID, which the source may have derived from the hub's own ID. */
  Member hubOf(String feed) {
    Member hub = feeds.get(feed.split("-", 2)[0]);
    if (hub == null) {
      throw new Violation("a feed belongs to no hub", feed);
    }
    return hub;
  }

  /** Returns whether the source has met another hub, or a hub that has lost data. */
  boolean hasNodeChanged() {
    return feeds.size() > 1
        || feeds.values().stream().anyMatch(hub -> hub.hasLostDataSince(Duration.ZERO));
  }
}
