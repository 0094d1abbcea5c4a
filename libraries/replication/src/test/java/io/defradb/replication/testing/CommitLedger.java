package io.defradb.replication.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Records every commit that any node logs, and judges documents by it without the merge code. */
public final class CommitLedger {
  private final Map<Cid, LogEntry> commits = new HashMap<>();
  private final Map<Cid, Long> increments = new HashMap<>();
  private final Map<String, Long> positions = new HashMap<>();
  private final Map<String, Set<Cid>> events = new HashMap<>();

  /** Reads a node's new entries, and returns their commits. Fails if its feed repeats an event. */
  public List<Cid> follow(SimulatedNode node) {
    List<Cid> found = new ArrayList<>();
    for (LogEntry entry : node.replica().log(positions.getOrDefault(node.name(), 0L))) {
      positions.put(node.name(), entry.seq());
      if (entry.kind() == LogEntry.Kind.DOCUMENT) {
        commits.put(entry.cid(), entry);
        found.add(entry.cid());
        assertThat(events(node).add(entry.cid())).as("%s repeats %s", node.name(), entry).isTrue();
      }
    }
    return found;
  }

  public Set<Cid> events(SimulatedNode node) {
    return events.computeIfAbsent(node.name(), any -> new HashSet<>());
  }

  /** Begins again with a node whose store was replaced. */
  public void restart(SimulatedNode node) {
    positions.remove(node.name());
    events.remove(node.name());
  }

  public void addIncrement(Cid commit, long amount) {
    increments.put(commit, amount);
  }

  public DocId docId(Cid commit) {
    return commits.get(commit).docId();
  }

  /** Returns the sum of the increments below some heads. */
  public long sum(List<Cid> heads) {
    Set<Cid> seen = new HashSet<>(heads);
    for (Deque<Cid> open = new ArrayDeque<>(heads); !open.isEmpty(); ) {
      commits.get(open.remove()).heads().stream().filter(seen::add).forEach(open::add);
    }
    return seen.stream().mapToLong(commit -> increments.getOrDefault(commit, 0L)).sum();
  }
}
