package io.defradb.db.backup;

import io.defradb.db.Database;
import io.defradb.db.RetryingTransactions;
import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.function.Function;

/** The ways in which the parts of a large import or restore are stored. */
final class RestoreTransactions {
  private static final int RETRIES_MAX = 10;

  private RestoreTransactions() {}

  /** Runs all parts in one transaction, which the caller commits. */
  static HistoryRestore.Transactions together(Transaction transaction) {
    return new HistoryRestore.Transactions() {
      @Override
      public <T> T transact(Function<Transaction, T> work) {
        transaction.limitMemory();
        return work.apply(transaction);
      }
    };
  }

  /** Runs each part in a transaction that is discarded, to find its errors. */
  static HistoryRestore.Transactions discarded(Database database) {
    return new HistoryRestore.Transactions() {
      @Override
      public <T> T transact(Function<Transaction, T> work) {
        try (Transaction transaction = database.begin(false)) {
          return work.apply(transaction);
        }
      }
    };
  }

  /** Commits each part by itself. */
  static HistoryRestore.Transactions separate(Database database) {
    var transactions = new RetryingTransactions(database, RETRIES_MAX);
    return new HistoryRestore.Transactions() {
      @Override
      public <T> T transact(Function<Transaction, T> work) {
        return transactions.transact(false, work);
      }
    };
  }

  /**
   * Returns whether one transaction has failed for a reason that separate ones do not have: the
   * file exceeds its limits, or other writers changed what it read.
   */
  static boolean needsSeparate(DefraException failure) {
    return failure.code() == ErrorCode.TOO_LARGE || failure.code() == ErrorCode.TXN_CONFLICT;
  }
}
