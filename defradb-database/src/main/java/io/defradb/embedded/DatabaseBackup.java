package io.defradb.embedded;

import io.defradb.acp.Principal;
import io.defradb.db.RetryingTransactions;
import io.defradb.db.Transaction;
import io.defradb.db.backup.BackupExport;
import io.defradb.db.backup.BackupFile;
import io.defradb.db.backup.BackupImport;
import io.defradb.db.backup.BatchedImport;
import io.defradb.db.backup.HistoryRestore;
import io.defradb.v019.json.GoJsonWording;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/** Exports all documents of an embedded database to a backup file, and restores them from one. */
final class DatabaseBackup {
  private DatabaseBackup() {}

  static void export(Path path, RetryingTransactions transactions, Principal principal) {
    var file = new BackupFile(path);
    transactions.transact(
        true,
        transaction -> {
          var export = new BackupExport(transaction, principal, false);
          file.write(out -> export.write(export.collections(List.of()), out), transaction.id());
          return file;
        });
  }

  static void restore(Path path, RetryingTransactions transactions, Principal principal) {
    var file = new BackupFile(path);
    if (file.isSmall()) {
      transactions.transact(false, transaction -> restoreAll(file, transaction, principal));
    } else {
      restoreInBatches(file, transactions, principal);
    }
  }

  private static BackupFile restoreAll(
      BackupFile file, Transaction transaction, Principal principal) {
    try {
      BackupImport.read(transaction, principal, file, new GoJsonWording());
      return file;
    } catch (IOException failure) {
      throw file.unreadable(failure);
    }
  }

  private static void restoreInBatches(
      BackupFile file, RetryingTransactions transactions, Principal principal) {
    var each =
        new HistoryRestore.Transactions() {
          @Override
          public <T> T transact(Function<Transaction, T> work) {
            return transactions.transact(false, work);
          }
        };
    try (var batches = new BatchedImport(file, each, principal, new GoJsonWording())) {
      while (batches.step()) {
        // Each step stores a batch.
      }
    } catch (IOException failure) {
      throw file.unreadable(failure);
    }
  }
}
