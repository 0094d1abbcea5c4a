package io.defradb.db.retention.removal;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.log.LogKeys;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.ColumnRange;
import io.defradb.storage.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The ranges of the store in which entries were deleted: sequence numbers in the log, collections
 * in the documents and their indexes, and other column families as a whole. It has no keys of
 * documents, which could contain erased values. Not thread-safe.
 */
public final class TouchedRanges {
  /** The nearest spans of a column family are joined beyond this number. */
  private static final int SPANS_MAX = 8;

  /** By the IDs of column families; in ascending order, and without overlaps. */
  private final Map<Integer, List<Span>> spans = new TreeMap<>();

  /** The numbers from one to another, inclusive. */
  public record Span(long first, long last) {}

  /** Creates an empty set. */
  public TouchedRanges() {}

  /** Adds the keys from one to another, inclusive. */
  public TouchedRanges add(ColumnFamily column, byte[] first, byte[] last) {
    return add(column.id(), new Span(number(column, first), number(column, last)));
  }

  /** Adds all data of a collection outside the log. */
  public TouchedRanges addCollection(int shortId) {
    byte[] prefix = DocumentKey.prefix(shortId);
    List.of(ColumnFamilies.STATE, ColumnFamilies.INDEX, ColumnFamilies.LOCAL)
        .forEach(column -> add(column, prefix, prefix));
    return this;
  }

  /** Adds the numbers of removed records, whose blocks the index of blocks still has. */
  void addRecords(long firstSeq, long lastSeq) {
    add(ColumnFamilies.BLOCK_INDEX.id(), new Span(firstSeq, lastSeq));
  }

  TouchedRanges addAll(TouchedRanges other) {
    other.spans.forEach((id, more) -> more.forEach(span -> add(id, span)));
    return this;
  }

  private TouchedRanges add(int id, Span span) {
    List<Span> all = spans.computeIfAbsent(id, _ -> new ArrayList<>());
    all.add(span);
    all.sort(Comparator.comparingLong(Span::first));
    while (all.size() > 1) {
      int nearest =
          IntStream.range(1, all.size())
              .boxed()
              .min(Comparator.comparingLong(i -> gap(all, i)))
              .orElseThrow();
      if (gap(all, nearest) > 1 && all.size() <= SPANS_MAX) {
        break;
      }
      Span second = all.remove(nearest);
      Span first = all.get(nearest - 1);
      all.set(nearest - 1, new Span(first.first, Math.max(first.last, second.last)));
    }
    return this;
  }

  private static long gap(List<Span> all, int index) {
    return all.get(index).first - all.get(index - 1).last;
  }

  private static boolean isLog(ColumnFamily column) {
    return column.equals(LogKeys.ENTRIES) || column.equals(LogKeys.IMAGES);
  }

  private static boolean isByCollection(ColumnFamily column) {
    return column.equals(ColumnFamilies.STATE) || column.equals(ColumnFamilies.INDEX);
  }

  private static long number(ColumnFamily column, byte[] key) {
    return isLog(column)
        ? LogKeys.seq(key)
        : isByCollection(column) ? DocumentKey.collection(key) : 0;
  }

  /** Returns the numbers of the removed records. */
  public List<Span> records() {
    return spans.getOrDefault(ColumnFamilies.BLOCK_INDEX.id(), List.of());
  }

  /** Returns the keys to compact. */
  public List<ColumnRange> keys() {
    List<ColumnRange> ranges = new ArrayList<>();
    for (ColumnFamily column : ColumnFamilies.ALL) {
      if (!column.equals(ColumnFamilies.BLOCK_INDEX)) {
        spans
            .getOrDefault(column.id(), List.of())
            .forEach(span -> ranges.add(new ColumnRange(column, keys(column, span))));
      }
    }
    return ranges;
  }

  private static KeyRange keys(ColumnFamily column, Span span) {
    if (isLog(column)) {
      return new KeyRange(LogKeys.seq(span.first), LogKeys.seq(span.last + 1));
    }
    return isByCollection(column)
        ? new KeyRange(
            DocumentKey.prefix((int) span.first), DocumentKey.prefix((int) span.last + 1))
        : KeyRange.ALL;
  }

  byte[] encode() {
    var out = new ByteSink();
    spans.forEach(
        (id, all) -> all.forEach(span -> out.octet(id).varint(span.first).varint(span.last)));
    return out.toBytes();
  }

  static TouchedRanges decode(byte[] stored) {
    var ranges = new TouchedRanges();
    for (var in = new ByteSource(stored); !in.isAtEnd(); ) {
      ranges.add(in.octet(), new Span(in.varint(), in.varint()));
    }
    return ranges;
  }
}
