package io.defradb.db.order;

import io.defradb.db.DocumentCursor;
import io.defradb.db.RangeReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.ValueRange;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.overlay.Overlay;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads a range of DocIDs with one seek, because documents are stored in that order. */
public final class DocIdRangeReader implements RangeReader {
  private final Overlay overlay;
  private final KeyRange keys;
  private final Function<Cursor, DocumentCursor> documents;

  /**
   * Creates a reader.
   *
   * @param documents decodes records, and omits those that the caller does not see
   */
  public DocIdRangeReader(
      Overlay overlay,
      int collection,
      ValueRange.Bounds bounds,
      Function<Cursor, DocumentCursor> documents) {
    byte[] from = DocIdBounds.from(DocumentKey.prefix(collection), bounds);
    byte[] to = DocIdBounds.to(DocumentKey.prefix(collection), bounds);
    this.overlay = overlay;
    this.keys = new KeyRange(from, Arrays.compareUnsigned(from, to) < 0 ? to : from);
    this.documents = documents;
  }

  @Override
  public long size() {
    return UNKNOWN;
  }

  @Override
  public long collectionSize() {
    return UNKNOWN;
  }

  @Override
  public DocumentCursor byDocId() {
    return documents.apply(overlay.cursor(ColumnFamilies.STATE, keys));
  }

  @Override
  public @Nullable Groups inOrder(List<Boolean> descending) {
    Cursor records =
        descending.get(0)
            ? overlay.reverseCursor(ColumnFamilies.STATE, keys)
            : overlay.cursor(ColumnFamilies.STATE, keys);
    if (records == null) {
      return null;
    }
    DocumentCursor cursor = documents.apply(records);
    return new Groups() {
      private @Nullable StoredDocument member;

      @Override
      public boolean nextGroup() {
        member = cursor.next();
        return member != null;
      }

      @Override
      public @Nullable StoredDocument next() {
        StoredDocument next = member;
        member = null;
        return next;
      }

      @Override
      public long lookups() {
        return 0;
      }

      @Override
      public void close() {
        cursor.close();
      }
    };
  }
}
