package io.defradb.replication.job.replicator;

import io.defradb.cache.LruMap;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.libp2p.peer.PeerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which log entries a {@link Backlog} has needed. While a replicator makes no progress,
 * the next count reads only these entries and the new part of the log. Thread-safe.
 */
public final class ExaminedLogs {
  private static final int SKIPPED_MIN = 256;
  private static final int REPLICATORS_MAX = 16;

  private final Map<Key, Examined> known =
      Collections.synchronizedMap(new LruMap<>(REPLICATORS_MAX));

  /** Everything besides the documents on which the selection of entries depends. */
  record Key(@Nullable PeerId peer, ReplicatorState state, long generation, boolean isPlanned) {}

  private record Examined(long seq, List<Long> needed) {}

  /**
   * Offers the entries after a replicator's cursor to {@code isNeeded}, except for the entries that
   * it has declined before.
   */
  void visit(Key key, LogReader log, Predicate<LogEntry> isNeeded, BooleanSupplier isComplete) {
    Examined before = known.get(key);
    long seq = key.state.cursor();
    List<Long> needed = new ArrayList<>();
    if (before != null && before.seq <= log.newestSeq()) {
      Iterator<Long> rest = before.needed.iterator();
      seq = before.seq;
      while (rest.hasNext() && !isComplete.getAsBoolean()) {
        long next = rest.next();
        LogEntry entry = log.entry(next).orElse(null);
        if (entry == null) { // a later entry of its document may be needed instead
          seq = next;
          break;
        }
        if (isNeeded.test(entry)) {
          needed.add(next);
        }
      }
    }
    if (isComplete.getAsBoolean()) {
      return;
    }
    try (LogReader.Entries entries = log.after(seq)) {
      for (LogEntry entry = entries.next();
          entry != null && !isComplete.getAsBoolean();
          entry = entries.next()) {
        seq = entry.seq();
        if (isNeeded.test(entry)) {
          needed.add(seq);
        }
      }
    }
    if (seq - key.state.cursor() - needed.size() >= SKIPPED_MIN) {
      known.put(key, new Examined(seq, needed));
    }
  }
}
