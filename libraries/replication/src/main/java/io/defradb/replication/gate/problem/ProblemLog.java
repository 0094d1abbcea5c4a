package io.defradb.replication.gate.problem;

import io.defradb.cache.LruMap;
import io.defradb.db.account.Notice;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.replication.Problem;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Logs and counts problems, each one once. Of those with the same peer, cause, collection and
 * field, it logs one per minute. Thread-safe.
 */
public final class ProblemLog {
  private static final Logger LOG = Loggers.get("net");
  private static final Duration PAUSE = Duration.ofMinutes(1);
  private static final int PROBLEMS_MAX = 1_000;

  /** Maximum number of groups that are logged in one pause, whatever peers send. */
  private static final int GROUPS_MAX = 50;

  private final String message;
  private final LongSupplier nanoTime;
  private final Map<Seen, Boolean> seen = new LruMap<>(PROBLEMS_MAX);
  private final Map<Group, Long> loggedNanos = new HashMap<>();
  private final Map<Notice, Long> counts = new EnumMap<>(Notice.class);

  private record Group(PeerId peer, Notice cause, String collection, String field) {}

  private record Seen(Group group, String docId, String commit) {}

  public ProblemLog(String message, LongSupplier nanoTime) {
    this.message = message;
    this.nanoTime = nanoTime;
  }

  public void add(PeerId peer, Problem problem) {
    if (admit(new Group(peer, problem.cause(), problem.collection(), problem.field()), problem)) {
      LOG.atWarn()
          .addKeyValue("Peer", peer)
          .addKeyValue("Cause", problem.cause().label())
          .addKeyValue("Error", problem.text())
          .log(message);
    }
  }

  /** Counts a problem unless it is known, and returns whether it is logged. */
  private synchronized boolean admit(Group group, Problem problem) {
    if (seen.put(new Seen(group, problem.docId(), problem.commit()), true) != null) {
      return false;
    }
    counts.merge(problem.cause(), 1L, Long::sum);
    long now = nanoTime.getAsLong();
    loggedNanos.values().removeIf(logged -> now - logged >= PAUSE.toNanos());
    return loggedNanos.size() < GROUPS_MAX && loggedNanos.putIfAbsent(group, now) == null;
  }

  /** Logs the known problems again when they recur. */
  public synchronized void reset() {
    seen.clear();
    loggedNanos.clear();
  }

  /** Returns the number of problems with a cause, including those that were not logged. */
  public synchronized long count(Notice cause) {
    return counts.getOrDefault(cause, 0L);
  }
}
