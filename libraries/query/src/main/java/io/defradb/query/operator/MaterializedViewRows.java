package io.defradb.query.operator;

import io.defradb.db.LocalState;
import io.defradb.db.Transaction;
import io.defradb.schema.CollectionVersion;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores the rows of a materialized view, as JSON in node-local storage. Keys consist of the
 * collection's short ID and a row number; rows are numbered from 0 without gaps and read in pages.
 *
 * <pre>
 * local, space VIEW_ROW: collection u32be | row u64be -> JSON
 * </pre>
 */
final class MaterializedViewRows {
  private static final int PAGE_KEY_BYTES = Integer.BYTES + Long.BYTES - 1;
  private static final int PAGE_ROWS = 256;

  private final Transaction transaction;
  private final LocalState local;
  private final int shortId;

  MaterializedViewRows(Transaction transaction, CollectionVersion view) {
    this.transaction = transaction;
    this.local = transaction.local();
    this.shortId = transaction.catalog().shortId(view.collectionId());
  }

  void put(long row, byte[] json) {
    transaction.limitMemory();
    local.put(LocalState.Space.VIEW_ROW, key(row), json);
  }

  /** Deletes all rows from number {@code first} on. */
  void deleteFrom(long first) {
    long row = first;
    while (local.get(LocalState.Space.VIEW_ROW, key(row)) != null) {
      transaction.limitMemory();
      local.delete(LocalState.Space.VIEW_ROW, key(row));
      row++;
    }
  }

  private byte[] key(long row) {
    return ByteBuffer.allocate(Integer.BYTES + Long.BYTES).putInt(shortId).putLong(row).array();
  }

  private List<LocalState.Entry> page(long number) {
    byte[] prefix = new byte[PAGE_KEY_BYTES];
    System.arraycopy(key(number * PAGE_ROWS), 0, prefix, 0, PAGE_KEY_BYTES);
    return local.list(LocalState.Space.VIEW_ROW, prefix);
  }

  /** Reads all rows in order. Not thread-safe. */
  final class Walk {
    private long nextPage;
    private Iterator<LocalState.Entry> rows = List.<LocalState.Entry>of().iterator();
    private boolean isLastPage;

    byte @Nullable [] next() {
      if (!rows.hasNext() && !isLastPage) {
        List<LocalState.Entry> page = page(nextPage++);
        isLastPage = page.size() < PAGE_ROWS;
        rows = page.iterator();
      }
      return rows.hasNext() ? rows.next().value() : null;
    }
  }
}
