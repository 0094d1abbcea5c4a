package io.defradb.db.order;

import io.defradb.db.CollectionRanges;
import io.defradb.db.DocumentCursor;
import io.defradb.db.RangeReader;
import io.defradb.db.ValueRange;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.overlay.Overlay;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads keys that consist of a prefix and a UUID: the documents of a collection, or the entries of
 * an index that have equal values.
 */
public final class DocIdRangeReader implements RangeReader {
  private final Overlay overlay;
  private final ColumnFamily column;
  private final KeyRange keys;
  private final Function<Cursor, DocumentCursor> documents;
  private long size = -1;

  /**
   * Creates a reader.
   *
   * @param documents reads the documents of the keys, and omits the documents that the caller does
   *     not see
   */
  public DocIdRangeReader(
      Overlay overlay,
      ColumnFamily column,
      byte[] prefix,
      ValueRange.Bounds bounds,
      Function<Cursor, DocumentCursor> documents) {
    byte[] from = DocIdBounds.from(prefix, bounds);
    byte[] to = DocIdBounds.to(prefix, bounds);
    this.overlay = overlay;
    this.column = column;
    this.keys = new KeyRange(from, Arrays.compareUnsigned(from, to) < 0 ? to : from);
    this.documents = documents;
  }

  @Override
  public long size() {
    if (column.equals(ColumnFamilies.STATE)) {
      return UNKNOWN; // it is a part of a scan, so every usable index is preferred
    }
    if (size < 0) {
      size = KeyCounts.estimate(overlay.snapshot(), column, keys, CollectionRanges.FEW + 1);
    }
    return size;
  }

  @Override
  public void forEachUuid(Consumer<byte[]> consumer) {
    try (Cursor entries = overlay.cursor(column, keys)) {
      while (entries.next()) {
        byte[] key = entries.key();
        consumer.accept(Arrays.copyOfRange(key, key.length - DocumentKey.UUID_BYTES, key.length));
      }
    }
  }

  @Override
  public DocumentCursor byDocId() {
    return documents.apply(overlay.cursor(column, keys));
  }

  @Override
  public @Nullable Groups inOrder(List<Boolean> descending) {
    Cursor records =
        descending.getFirst() ? overlay.reverseCursor(column, keys) : overlay.cursor(column, keys);
    return records == null ? null : Groups.of(documents.apply(records), true);
  }
}
