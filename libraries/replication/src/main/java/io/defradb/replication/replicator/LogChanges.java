package io.defradb.replication.replicator;

import io.defradb.db.CommitReader;
import io.defradb.db.log.LogEntry;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The commits of one document in a part of the log. Not thread-safe. */
final class LogChanges {
  /** A peer fetches a longer history with one request, down from the current heads. */
  private static final int STEPWISE_MAX = 32;

  private final Set<Cid> commits = new LinkedHashSet<>();
  private final Set<Cid> parents = new HashSet<>();

  private long lastSeq;

  void add(LogEntry entry) {
    Cid cid = entry.cid();
    if (cid != null) {
      commits.add(cid);
      lastSeq = entry.seq();
      parents.addAll(entry.heads());
    }
  }

  /** Returns the sequence number of the newest commit; 0 = none. */
  long lastSeq() {
    return lastSeq;
  }

  boolean contains(Cid cid) {
    return commits.contains(cid);
  }

  /**
   * Replaces the heads that come later in the log by the newest commits of this part. A backlog
   * then sends each commit once, after its parents, and the peer fetches nothing.
   *
   * @param endSeq the end of this part
   */
  List<Cid> headsAtEnd(List<Cid> current, long endSeq, CommitReader reader) {
    if (commits.isEmpty() || commits.size() > STEPWISE_MAX || commits.containsAll(current)) {
      return current;
    }
    Set<Cid> heads = new LinkedHashSet<>(current);
    if (!heads.removeIf(head -> reader.entry(head).filter(it -> it.seq() > endSeq).isPresent())) {
      return current;
    }
    commits.stream().filter(cid -> !parents.contains(cid)).forEach(heads::add);
    return new ArrayList<>(heads);
  }
}
