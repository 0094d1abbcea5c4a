package io.defradb.replication.pushlog;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A bounded queue of commits that peers announced by gossip while this node was too busy to process
 * them. Unlike pushed ones they are not sent again, so this node fetches them later. Thread-safe.
 */
final class PostponedCommits {
  /** Maximum number of commits; beyond it, the oldest ones are dropped. */
  private static final int COMMITS_MAX = 10_000;

  /** Guarded by this. */
  private final Map<Cid, Postponed> commits = new LinkedHashMap<>();

  /**
   * A commit to fetch later.
   *
   * @param from the peer that has delivered the announcement
   */
  record Postponed(ReportedCommit commit, PeerId from) {}

  synchronized void add(Postponed postponed) {
    if (commits.size() >= COMMITS_MAX) {
      removeOldest();
    }
    commits.put(postponed.commit.cid(), postponed);
  }

  /** Removes and returns the oldest commit, {@code null} = there is none. */
  synchronized @Nullable Postponed next() {
    return commits.isEmpty() ? null : removeOldest();
  }

  private Postponed removeOldest() {
    Iterator<Postponed> oldest = commits.values().iterator();
    Postponed removed = oldest.next();
    oldest.remove();
    return removed;
  }
}
