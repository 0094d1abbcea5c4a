package io.defradb.query.operator;

import io.defradb.db.Transaction;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The query operator that adapts a plain Java iterator of rows, such as an in-memory list. The
 * iterator has no resources to close.
 */
final class RowsOperator implements Operator {
  private final Iterator<? extends Row> rows;
  private final Transaction transaction;

  RowsOperator(Iterator<? extends Row> rows, Transaction transaction) {
    this.rows = rows;
    this.transaction = transaction;
  }

  @Override
  public @Nullable Row next() {
    transaction.check(); // runs the read check: these rows may need no read
    return rows.hasNext() ? rows.next() : null;
  }

  @Override
  public void close() {}
}
