package io.defradb.replication.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.log.LogEntry;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Records the commits that nodes log, before retention removes their entries. */
public final class CommitLedger {
  private final Map<String, Long> positions = new HashMap<>();
  private final Map<String, Set<Cid>> events = new HashMap<>();

  /** Reads a node's new entries, and returns their commits. Fails if its feed repeats an event. */
  public List<Cid> follow(SimulatedNode node) {
    List<Cid> found = new ArrayList<>();
    for (LogEntry entry : node.replica().log(positions.getOrDefault(node.name(), 0L))) {
      positions.put(node.name(), entry.seq());
      if (entry.kind() == LogEntry.Kind.DOCUMENT) {
        found.add(entry.cid());
        assertThat(events(node).add(entry.cid())).as("%s repeats %s", node.name(), entry).isTrue();
      }
    }
    return found;
  }

  public Set<Cid> events(SimulatedNode node) {
    return events.computeIfAbsent(node.name(), any -> new HashSet<>());
  }
}
