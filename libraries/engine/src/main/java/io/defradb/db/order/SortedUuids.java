package io.defradb.db.order;

import io.defradb.db.ValueRange;
import java.util.Arrays;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the distinct UUIDs of a range of entries in ascending order, in bounded memory.
 * Each pass over the range selects the next UUIDs. Not thread-safe.
 */
final class SortedUuids {
  /** The approximate memory of a selected UUID. */
  static final int ELEMENT_BYTES = 72;

  private final Supplier<MergedEntries> range;
  private final byte[] to;
  private final int passSize;
  private final TreeSet<byte[]> selected = new TreeSet<>(Arrays::compareUnsigned);
  private byte[] from;

  SortedUuids(Supplier<MergedEntries> range, ValueRange.Bounds docIds, int passSize) {
    this.range = range;
    this.from = DocIdBounds.from(Entries.EMPTY, docIds);
    this.to = DocIdBounds.to(Entries.EMPTY, docIds);
    this.passSize = passSize;
  }

  /** Returns the next UUID, or {@code null} at the end. */
  byte @Nullable [] next() {
    if (selected.isEmpty() && Arrays.compareUnsigned(from, to) < 0) {
      select();
    }
    return selected.pollFirst();
  }

  private void select() {
    byte[] end = to;
    MergedEntries entries = range.get();
    for (byte[] entry = entries.next(); entry != null; entry = entries.next()) {
      byte[] uuid = Entries.uuid(entry);
      if (Arrays.compareUnsigned(from, uuid) <= 0 && Arrays.compareUnsigned(uuid, end) < 0) {
        selected.add(uuid);
        if (selected.size() > passSize) {
          end = Objects.requireNonNull(selected.pollLast());
        }
      }
    }
    from = end;
  }
}
