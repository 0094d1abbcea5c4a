package io.defradb.query.operator;

import io.defradb.db.Transaction;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.rule.IndexAdvice;

/** Counts the rows that filters reject, and tells the transaction which operators read in vain. */
final class DiscardedRows {
  private final Transaction transaction;
  private long total;

  DiscardedRows(Transaction transaction) {
    this.transaction = transaction;
  }

  void count() {
    total++;
  }

  long total() {
    return total;
  }

  /** Reports how many rows an operator has read and not used. */
  void report(PlanNode plan, long rows) {
    if (rows > 0) {
      transaction.noteDiscarded(rows, () -> IndexAdvice.of(plan));
    }
  }
}
