package io.defradb.embedded;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.RetryingTransactions;
import io.defradb.db.Transaction;
import io.defradb.db.backup.BackupExport;
import io.defradb.db.backup.BackupFile;
import io.defradb.db.backup.BackupImport;
import io.defradb.db.backup.BackupWarnings;
import io.defradb.db.backup.HistoryExport;
import io.defradb.db.backup.HistoryImport;
import io.defradb.db.backup.LargeImport;
import io.defradb.db.backup.UnfinishedExports;
import io.defradb.schema.CollectionVersion;
import io.defradb.v019.json.GoJsonWording;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Exports all documents of an embedded database to a backup file, and restores them from one. */
final class DatabaseBackup {
  private DatabaseBackup() {}

  static void export(
      Path path,
      boolean hasHistory,
      UnfinishedExports unfinished,
      Database database,
      Principal principal) {
    try (Transaction transaction = database.begin(true)) {
      var export = new BackupExport(transaction, principal, false);
      List<CollectionVersion> all = export.collections(List.of());
      new BackupFile(path)
          .write(
              out ->
                  hasHistory
                      ? new HistoryExport(transaction, principal).write(all, out)
                      : export.write(all, out),
              unfinished);
    }
  }

  static void restore(Path path, RetryingTransactions transactions, Principal principal) {
    var file = new BackupFile(path);
    try {
      BackupWarnings warnings =
          file.isHistory()
              ? HistoryImport.read(file, transactions.database(), principal)
              : restoreValues(file, transactions, principal);
      warnings.report(path);
    } catch (IOException failure) {
      throw file.unreadable(failure);
    }
  }

  private static BackupWarnings restoreValues(
      BackupFile file, RetryingTransactions transactions, Principal principal) {
    return file.isSmall()
        ? transactions.transact(false, transaction -> restoreSmall(file, transaction, principal))
        : restoreLarge(file, transactions.database(), principal);
  }

  private static BackupWarnings restoreSmall(
      BackupFile file, Transaction transaction, Principal principal) {
    try {
      return BackupImport.read(transaction, principal, file, new GoJsonWording());
    } catch (IOException failure) {
      throw file.unreadable(failure);
    }
  }

  private static BackupWarnings restoreLarge(
      BackupFile file, Database database, Principal principal) {
    try (var batches = new LargeImport(file, database, principal, new GoJsonWording())) {
      while (batches.step()) {
        // Each step imports a batch.
      }
      return batches.warnings();
    } catch (IOException failure) {
      throw file.unreadable(failure);
    }
  }
}
