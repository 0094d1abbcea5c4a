package io.defradb.query;

import io.defradb.db.CollectionRanges;
import io.defradb.db.DocumentCursor;
import io.defradb.db.RangeReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.ValueRange;
import io.defradb.schema.IndexDescription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Offers no range, so that keys and links are found by scans. */
final class NoRanges implements CollectionRanges {
  @Override
  public @Nullable RangeReader open(ValueRange range) {
    return null;
  }

  @Override
  public @Nullable DocumentCursor union(List<RangeReader> ranges) {
    return null;
  }

  @Override
  public long collectionSize() {
    return 0;
  }

  @Override
  public String position(IndexDescription index, StoredDocument document) {
    throw new UnsupportedOperationException();
  }
}
