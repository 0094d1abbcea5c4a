package io.defradb.db.order;

import io.defradb.storage.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Merges ranges of orders by the last bytes of their entries, which are a bucket or a UUID. Not
 * thread-safe.
 */
final class RangeUnion {
  private final int suffixBytes;
  private final NavigableMap<byte[], List<MergedEntries>> heads =
      new TreeMap<>(Arrays::compareUnsigned);

  /** A range of one order, with an inclusive start and an exclusive end. */
  @SuppressWarnings("ArrayRecordComponent") // it is never compared
  record Range(List<SortedEntries> lists, byte[] from, byte[] to) {
    /**
     * Returns the entries with a prefix, from the UUID at which a range of document keys begins.
     */
    static Range ofDocuments(List<SortedEntries> lists, byte[] prefix, KeyRange keys) {
      byte[] uuid = Arrays.copyOfRange(keys.from(), Integer.BYTES, keys.from().length);
      return new Range(
          lists, Entries.concat(Entries.concat(prefix, Entries.SET), uuid), Entries.after(prefix));
    }

    static long size(List<Range> ranges) {
      return ranges.stream()
          .flatMapToLong(range ->
              range.lists.stream()
                  .mapToLong(list -> Math.max(0, list.rank(range.to) - list.rank(range.from))))
          .sum();
    }
  }

  RangeUnion(List<Range> ranges, int suffixBytes) {
    this.suffixBytes = suffixBytes;
    ranges.forEach(range -> advance(new MergedEntries(range.lists, range.from, range.to, false)));
  }

  private void advance(MergedEntries entries) {
    byte[] entry = entries.next();
    if (entry != null) {
      heads
          .computeIfAbsent(
              Arrays.copyOfRange(entry, entry.length - 1 - suffixBytes, entry.length - 1),
              _ -> new ArrayList<>(1))
          .add(entries);
    }
  }

  /** Returns the next distinct bucket or UUID, or {@code null} at the end. */
  byte @Nullable [] next() {
    Map.Entry<byte[], List<MergedEntries>> first = heads.pollFirstEntry();
    if (first == null) {
      return null;
    }
    first.getValue().forEach(this::advance);
    return first.getKey();
  }
}
