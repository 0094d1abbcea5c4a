package io.defradb.db.backup;

import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.backup.HistoryMark.Collections.Entry;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Restores a history file so that a failure changes nothing: checks the file and its collections,
 * then applies all commits in one transaction. If that is not possible, it commits them in parts.
 */
public final class HistoryImport {
  private HistoryImport() {}

  /**
   * Restores all commits of a file.
   *
   * @throws DefraException INVALID_ARGUMENT, COLLECTION_NOT_FOUND, FORBIDDEN, and the errors of a
   *     merge
   */
  public static BackupWarnings read(BackupSource file, Database database, Principal principal)
      throws IOException {
    HistoryRestore.Contents contents;
    try (InputStream in = file.open()) {
      contents = HistoryRestore.check(in);
    }
    var warnings = new BackupWarnings();
    try (Transaction together = database.begin(false)) {
      checkCollections(contents.collections(), together.catalog(), warnings);
      together.checkCapacity(contents.units());
      apply(file, new HistoryRestore(RestoreTransactions.together(together), principal, warnings));
      together.commit();
      return warnings;
    } catch (DefraException failure) {
      if (!RestoreTransactions.needsSeparate(failure)) {
        throw failure.with("Stored", "nothing");
      }
    }
    try {
      apply(file, new HistoryRestore(RestoreTransactions.separate(database), principal, warnings));
      return warnings;
    } catch (DefraException failure) {
      throw failure.with("Stored", "a part, repeat the restore to complete it");
    }
  }

  private static void apply(BackupSource file, HistoryRestore restore) throws IOException {
    try (InputStream in = file.open()) {
      restore.read(in);
    }
  }

  /** Throws COLLECTION_NOT_FOUND with all collections that this node lacks. */
  private static void checkCollections(
      List<Entry> needed, Catalog catalog, BackupWarnings warnings) {
    var missing = new ArrayList<String>();
    for (Entry entry : needed) {
      CollectionVersion collection = catalog.activeById(entry.id()).orElse(null);
      if (collection == null) {
        missing.add(describe(entry, catalog));
      } else if (entry.hasPolicy() && collection.policy() == null) {
        warnings.add(BackupWarnings.Kind.NO_POLICY, collection.name());
      }
    }
    if (!missing.isEmpty()) {
      throw new DefraException(
          ErrorCode.COLLECTION_NOT_FOUND,
          "the collection of a history does not exist, add its schema first",
          "Missing",
          String.join("; ", missing));
    }
  }

  private static String describe(Entry entry, Catalog catalog) {
    if (entry.name().isEmpty()) {
      return "the collection with the ID " + entry.id() + " (a newer export has its name)";
    }
    String first = "first version had the fields " + String.join(", ", entry.firstFields());
    return catalog.activeByName(entry.name()).isEmpty()
        ? entry.name() + " (ID " + entry.id() + ", its " + first + ")"
        : entry.name()
            + " exists here, but not with the ID "
            + entry.id()
            + ". The ID depends on how a type is first added: drop it, and add it in the same"
            + " steps as on the exporting node, where its "
            + first;
  }
}
