package io.defradb.db.order;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The entries of the documents that changed after the runs of an order were written. Immutable.
 *
 * @param since the last log entry that the runs contain
 * @param seq the last log entry that the tail contains
 * @param entries sorted, without removals
 * @param bytes an upper limit of their memory
 */
record Tail(long since, long seq, List<byte[]> entries, long bytes) implements SortedEntries {
  static Tail empty(long since) {
    return new Tail(since, since, List.of(), 0);
  }

  @Override
  public long size() {
    return entries.size();
  }

  @Override
  public byte[] get(long position) {
    return entries.get((int) position);
  }

  boolean hasUnsortable() {
    return !entries.isEmpty() && Entries.isUnsortable(get(size() - 1));
  }

  /** Collects further entries for a tail. */
  static final class Builder {
    private final long since;
    private final List<byte[]> entries;
    private final LongConsumer held;
    private long bytes;

    Builder(Tail start, LongConsumer held) {
      held.accept(start.size() * Long.BYTES);
      this.held = held;
      this.since = start.since;
      this.entries = new ArrayList<>(start.entries);
      this.bytes = start.bytes;
    }

    /** Adds an entry unless it is {@code null}, and returns the memory of all entries in bytes. */
    long add(byte @Nullable [] entry) {
      if (entry != null) {
        held.accept(Entries.heapBytes(entry));
        entries.add(entry);
        bytes += Entries.heapBytes(entry);
      }
      return bytes;
    }

    Tail build(long seq) {
      Entries.sort(entries);
      return new Tail(since, seq, entries, bytes);
    }
  }
}
