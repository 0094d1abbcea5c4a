package io.defradb.db.backup;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.json.JsonWording;
import java.io.IOException;

/**
 * Imports the values of a JSON backup in one transaction, completely or not at all, and restores
 * the references between documents. DocIDs are derived from the values. Use {@link LargeImport} for
 * larger files.
 */
public final class BackupImport {
  /**
   * Maximum number of documents. Files above this or {@link #BYTES_MAX} are imported in batches.
   */
  public static final int DOCUMENTS_MAX = 30_000;

  public static final long BYTES_MAX = 8L << 20;

  private BackupImport() {}

  /** Returns whether one transaction can import all documents of a file of {@code bytes}. */
  public static boolean isSmall(BackupSource file, long bytes) throws IOException {
    return bytes <= BYTES_MAX && count(file) <= DOCUMENTS_MAX;
  }

  /** Counts the documents, up to one above the limit, or up to the first invalid one. */
  private static int count(BackupSource file) throws IOException {
    int documents = 0;
    try (var reader = new BackupReader(file.open(), collection -> {}, JsonWording.PLAIN)) {
      while (documents <= DOCUMENTS_MAX && reader.nextIds() != null) {
        documents++;
      }
    } catch (DefraException invalid) {
      return documents;
    }
    return documents;
  }

  /**
   * Imports the whole file. After a failure the caller must discard the transaction.
   *
   * @param wording words the errors of the file's JSON
   * @param isPartial whether the import may leave documents out
   * @throws DefraException INVALID_JSON, COLLECTION_NOT_FOUND, and the errors of a create
   */
  public static BackupWarnings read(
      Transaction transaction,
      Principal principal,
      BackupSource file,
      JsonWording wording,
      boolean isPartial)
      throws IOException {
    try (var batches =
        new BatchedImport(
            file, RestoreTransactions.together(transaction), principal, wording, isPartial)) {
      while (batches.step()) {
        // Each step imports a batch.
      }
      return batches.warnings();
    }
  }
}
