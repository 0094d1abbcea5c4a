package io.defradb.query.operator;

import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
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
  private static final GroupedTable<Integer, Long, Bytes> ROWS =
      GroupedTable.byCollection(RecordKind.VIEW_ROW, Codec.U64, Codec.BYTES);
  private static final int PAGE_ROWS = 256;

  private final Transaction transaction;
  private final LocalState local;
  private final LocalTable<Long, Bytes> table;

  MaterializedViewRows(Transaction transaction, CollectionVersion view) {
    this.transaction = transaction;
    this.local = transaction.local();
    this.table = ROWS.of(transaction.catalog().shortId(view.collectionId()));
  }

  void put(long row, byte[] json) {
    transaction.limitMemory();
    table.put(local, row, Bytes.wrap(json));
  }

  boolean hasRows() {
    return table.contains(local, 0L);
  }

  /** Deletes all rows from number {@code first} on. */
  void deleteFrom(long first) {
    long row = first;
    while (table.contains(local, row)) {
      transaction.limitMemory();
      table.delete(local, row);
      row++;
    }
  }

  /** Reads all rows in order. Not thread-safe. */
  final class Walk {
    private long nextRow;
    private Iterator<Bytes> rows = Collections.emptyIterator();
    private boolean isLastPage;

    byte @Nullable [] next() {
      if (!rows.hasNext() && !isLastPage) {
        Collection<Bytes> page =
            table.page(local, nextRow == 0 ? null : nextRow - 1, PAGE_ROWS).values();
        nextRow += page.size();
        isLastPage = page.size() < PAGE_ROWS;
        rows = page.iterator();
      }
      return rows.hasNext() ? rows.next().unsafeArray() : null;
    }
  }
}
