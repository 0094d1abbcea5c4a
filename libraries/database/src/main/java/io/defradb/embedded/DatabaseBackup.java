package io.defradb.embedded;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.RetryingTransactions;
import io.defradb.db.Transaction;
import io.defradb.db.backup.BackupExport;
import io.defradb.db.backup.BackupFile;
import io.defradb.db.backup.BackupImport;
import io.defradb.db.backup.BackupWarnings;
import io.defradb.db.backup.ExportOptions;
import io.defradb.db.backup.ExportOptions.Content;
import io.defradb.db.backup.HistoryImport;
import io.defradb.db.backup.LargeImport;
import io.defradb.db.backup.UnfinishedExports;
import io.defradb.v019.json.GoJsonWording;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Exports all documents of an embedded database to a backup file, and restores them from one. */
final class DatabaseBackup {
  private DatabaseBackup() {}

  /** Writes an export; {@code isHistory} selects a CAR file instead of JSON. */
  static void export(
      Path path,
      boolean isHistory,
      List<BackupOption> options,
      UnfinishedExports unfinished,
      Database database,
      Principal principal) {
    Content content =
        options.contains(BackupOption.VALUES_ONLY)
            ? Content.VALUES
            : isHistory ? Content.COMMITS : Content.VALUES_AND_COMMITS;
    var choices = new ExportOptions(content, false, options.contains(BackupOption.PARTIAL));
    try (Transaction transaction = database.begin(true)) {
      var export = new BackupExport(transaction, principal, List.of(), choices);
      new BackupFile(path).write(out -> export.write(null, out), unfinished);
    }
  }

  static void restore(
      Path path,
      List<BackupOption> options,
      RetryingTransactions transactions,
      Principal principal) {
    var file = new BackupFile(path);
    boolean isPartial = options.contains(BackupOption.PARTIAL);
    Database database = transactions.database();
    try {
      HistoryImport history = HistoryImport.open(file);
      if (history != null && !options.contains(BackupOption.VALUES_ONLY)) {
        history.requireUnedited(file);
        history.read(database, principal, isPartial).report(path);
        return;
      }
      if (history != null) {
        try (Transaction transaction = database.begin(true)) {
          history.requireValuesProtected(transaction.catalog());
        }
      }
      BackupWarnings warnings =
          file.isSmall()
              ? transactions.transact(false, it -> restoreSmall(file, it, principal, isPartial))
              : restoreLarge(file, database, principal, isPartial);
      warnings.report(path);
    } catch (IOException failure) {
      throw file.unreadable(failure);
    }
  }

  private static BackupWarnings restoreSmall(
      BackupFile file, Transaction transaction, Principal principal, boolean isPartial) {
    try {
      return BackupImport.read(transaction, principal, file, new GoJsonWording(), isPartial);
    } catch (IOException failure) {
      throw file.unreadable(failure);
    }
  }

  private static BackupWarnings restoreLarge(
      BackupFile file, Database database, Principal principal, boolean isPartial)
      throws IOException {
    try (var batches = new LargeImport(file, database, principal, new GoJsonWording(), isPartial)) {
      while (batches.step()) {
        // Each step imports a batch.
      }
      return batches.warnings();
    }
  }
}
