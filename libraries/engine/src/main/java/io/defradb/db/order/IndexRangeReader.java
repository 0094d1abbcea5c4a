package io.defradb.db.order;

import io.defradb.db.DocumentCursor;
import io.defradb.db.RangeReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.ValueRange;
import io.defradb.db.keys.DocumentKey;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range of an order. Entries can be outdated, so an entry decides the position of its
 * document only if the document still has its values.
 */
final class IndexRangeReader implements RangeReader {

  private final OrderDefinition definition;
  private final List<SortedEntries> lists;
  private final ValueRange range;
  private final Function<DocId, Optional<StoredDocument>> documents;

  private final byte[] from;
  private final byte[] to;
  private long size;

  IndexRangeReader(
      OrderDefinition definition,
      List<SortedEntries> lists,
      ValueRange range,
      Function<DocId, Optional<StoredDocument>> documents) {
    this.definition = definition;
    this.lists = lists;
    this.range = range;
    this.documents = documents;

    byte[] prefix = Entries.EMPTY;
    for (int i = 0; i < range.equal().size(); i++) {
      prefix = Entries.concat(prefix, Entries.component(definition.kind(i), range.equal().get(i)));
    }
    if (isSortedByDocId()) {
      this.from = DocIdBounds.from(Entries.concat(prefix, Entries.SET), range.docIds());
      this.to = DocIdBounds.to(Entries.concat(prefix, Entries.SET), range.docIds());
    } else {
      this.from = bound(prefix, range.next().low(), false);
      this.to = bound(prefix, range.next().high(), true);
    }
    for (SortedEntries list : lists) {
      size += Math.max(0, list.rank(to) - list.rank(from));
    }
  }

  private boolean isSortedByDocId() {
    return range.equal().size() == range.fields().size();
  }

  private byte[] bound(byte[] prefix, ValueRange.@Nullable Bound bound, boolean isHigh) {
    if (bound == null) {
      return isHigh ? Entries.after(prefix) : prefix;
    }
    byte[] component = Entries.component(definition.kind(range.equal().size()), bound.value());
    boolean isInclusive =
        bound.isInclusive() || Entries.isTruncated(component, 0, component.length);
    byte[] before = Entries.concat(prefix, component);
    return isInclusive == isHigh ? Entries.after(before) : before;
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public void forEachUuid(Consumer<byte[]> consumer) {
    byte[] low = DocIdBounds.from(Entries.EMPTY, range.docIds());
    byte[] high = DocIdBounds.to(Entries.EMPTY, range.docIds());
    MergedEntries entries = ascending(from);
    for (byte[] entry = entries.next(); entry != null; entry = entries.next()) {
      byte[] uuid = Entries.uuid(entry);
      if (Arrays.compareUnsigned(low, uuid) <= 0 && Arrays.compareUnsigned(uuid, high) < 0) {
        consumer.accept(uuid);
      }
    }
  }

  @Override
  public @Nullable List<List<Value>> prefixes(int fields, long max) {
    List<List<Value>> prefixes = new ArrayList<>();
    byte[] entry = ascending(from).next();
    while (entry != null) {
      List<Value> values = new ArrayList<>(range.equal());
      for (int i = values.size(); i < fields; i++) {
        Value value = Entries.value(definition.kind(i), entry, definition.length(entry, i));
        if (value == null || prefixes.size() >= max) {
          return null;
        }
        values.add(value);
      }
      prefixes.add(values.subList(0, fields));
      entry = skip(entry, fields, false);
    }
    return prefixes;
  }

  @Override
  public List<Value> firstValues(long max, boolean isDescending) {
    int field = range.equal().size();
    List<Value> values = new ArrayList<>();
    byte[] entry = new MergedEntries(lists, from, to, isDescending).next();
    while (entry != null && values.size() < max) {
      Value value = Entries.value(definition.kind(field), entry, definition.length(entry, field));
      if (value == null) {
        break;
      }
      values.add(value);
      entry = skip(entry, field + 1, isDescending);
    }
    return values;
  }

  /** Returns the next entry that differs from the given entry in its first fields. */
  private byte @Nullable [] skip(byte[] entry, int fields, boolean isDescending) {
    byte[] prefix = Arrays.copyOf(entry, definition.length(entry, fields));
    return isDescending
        ? new MergedEntries(lists, from, prefix, true).next()
        : ascending(Entries.after(prefix)).next();
  }

  @Override
  public @Nullable DocumentCursor byDocId() {
    if (!isSortedByDocId()) {
      return null;
    }
    MergedEntries entries = ascending(from);
    return new DocumentCursor() {
      @Override
      public @Nullable StoredDocument next() {
        for (byte[] entry = entries.next(); entry != null; entry = entries.next()) {
          StoredDocument document = find(Entries.uuid(entry));
          if (document != null) {
            return document;
          }
        }
        return null;
      }

      @Override
      public void close() {}
    };
  }

  private MergedEntries ascending(byte[] start) {
    return new MergedEntries(lists, start, to, false);
  }

  private @Nullable StoredDocument find(byte[] uuid) {
    return documents.apply(DocumentKey.docId(uuid)).orElse(null);
  }

  @Override
  public Groups inOrder(List<Boolean> descending) {
    var entries =
        new DirectedEntries(definition, lists, from, to, range.equal().size(), descending);
    return new Groups() {
      private byte @Nullable [] ahead = entries.next();
      private byte[] group = Entries.EMPTY;
      private long lookups;

      @Override
      public boolean nextGroup() {
        if (ahead == null) {
          return false;
        }
        group = groupPrefix(ahead, descending.size());
        return true;
      }

      @Override
      public @Nullable StoredDocument next() {
        while (ahead != null && Entries.startsWith(ahead, group)) {
          byte[] entry = ahead;
          ahead = entries.next();
          lookups++;
          StoredDocument document = find(Entries.uuid(entry));
          if (document != null && definition.isCurrent(entry, document)) {
            return document;
          }
        }
        return null;
      }

      @Override
      public long lookups() {
        return lookups;
      }

      @Override
      public void close() {}
    };
  }

  /** Returns the components that a group shares. The order after a truncated string is unknown. */
  private byte[] groupPrefix(byte[] entry, int directions) {
    int first = range.equal().size();
    int end = definition.length(entry, first);
    for (int i = 1; i <= directions; i++) {
      int start = end;
      end = definition.length(entry, first + i);
      if (Entries.isTruncated(entry, start, end)) {
        break;
      }
    }
    return Arrays.copyOf(entry, end);
  }
}
