package io.defradb.simulation.world;

import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Records the entries of one node's log. It is restored together with the node's disk. */
public final class Journal {
  private final Map<Cid, Arrival> commits = new HashMap<>();
  private final Map<DocId, Long> erasures = new TreeMap<>();
  private final Map<Cid, Long> events = new HashMap<>();
  private long position;

  private record Arrival(long seq, Duration time) {}

  /** Returns whether the node has applied a commit, even if it has forgotten it since. */
  public boolean has(Cid commit) {
    return commits.containsKey(commit);
  }

  /** Returns when the node has applied a commit that it {@link #has}. */
  public Duration arrival(Cid commit) {
    return commits.get(commit).time;
  }

  public Set<DocId> erased() {
    return erasures.keySet();
  }

  long position() {
    return position;
  }

  /** Adds an entry, and returns false if it is an event that the log has reported before. */
  boolean add(LogEntry entry) {
    position = entry.seq();
    if (entry.kind() == LogEntry.Kind.ERASURE) {
      erasures.putIfAbsent(entry.docId(), entry.seq());
    }
    return entry.kind() != LogEntry.Kind.DOCUMENT
        || events.putIfAbsent(entry.cid(), entry.seq()) == null;
  }

  /** Adds a commit with its ancestors, which have no entries if they have come as a summary. */
  void addCommits(Set<Cid> history, long seq, Duration time) {
    history.forEach(commit -> commits.putIfAbsent(commit, new Arrival(seq, time)));
  }

  /** Returns a copy that ends at a sequence number. */
  Journal upTo(long seq) {
    var copy = new Journal();
    copy.position = Math.min(position, seq);
    copy.commits.putAll(commits);
    copy.commits.values().removeIf(arrival -> arrival.seq > seq);
    copy.erasures.putAll(erasures);
    copy.erasures.values().removeIf(at -> at > seq);
    copy.events.putAll(events);
    copy.events.values().removeIf(at -> at > seq);
    return copy;
  }
}
