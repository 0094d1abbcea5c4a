package io.defradb.db.backup;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.json.JsonWording;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Imports a JSON backup of any size in batches of documents, for which the caller provides the
 * transactions. Existing documents stay unchanged, so an import can be repeated. For one thread at
 * a time.
 */
public final class BatchedImport implements AutoCloseable {
  private static final int BATCH_DOCUMENTS_MAX = 500;
  private static final long BATCH_BYTES_MAX = BackupMemory.count(4 << 20, 4);

  private final BackupSource file;
  private final HistoryRestore.Transactions transactions;
  private final Principal principal;
  private final JsonWording wording;
  private final long documents;
  private final ImportedDocuments imported = new ImportedDocuments();
  private final BackupWarnings warnings;
  private final ChangedDocuments changed = new ChangedDocuments();
  private BackupReader reader;
  private boolean isCorrecting;
  private long read;
  private long existing;

  /**
   * The progress of an import.
   *
   * @param documents number of imported documents
   * @param existing how many of them existed before
   * @param total number of documents in the file
   */
  public record Progress(long documents, long existing, long total) {}

  /**
   * Opens an import and checks the whole file, without changing anything.
   *
   * @param wording words the errors of the file's JSON
   * @param isPartial whether the import may leave documents out
   * @throws DefraException INVALID_JSON, COLLECTION_NOT_FOUND
   */
  BatchedImport(
      BackupSource file,
      HistoryRestore.Transactions transactions,
      Principal principal,
      JsonWording wording,
      boolean isPartial)
      throws IOException {
    this.warnings = new BackupWarnings(isPartial);
    this.file = file;
    this.transactions = transactions;
    this.principal = principal;
    this.wording = wording;
    long count = 0;
    try {
      try (BackupReader checked = open()) {
        for (BackupDocument next = checked.nextIds(); next != null; next = checked.nextIds()) {
          count++;
          noteChanged(next);
        }
      }
      this.reader = open();
    } catch (IOException | RuntimeException | Error e) {
      changed.close();
      throw e;
    }
    this.documents = count;
  }

  private void noteChanged(BackupDocument document) throws IOException {
    DocId formerId = document.formerId();
    DocId newId = document.newId();
    if (formerId != null && newId != null && !formerId.equals(newId)) {
      changed.add(newId, formerId);
    }
  }

  private BackupReader open() throws IOException {
    return new BackupReader(
        file.open(),
        name ->
            transactions.transact(
                transaction -> BackupExport.collection(transaction.catalog(), name)),
        wording);
  }

  BackupWarnings warnings() {
    return warnings;
  }

  Progress progress() {
    return new Progress(isCorrecting ? documents : read, existing, documents);
  }

  /**
   * Imports the next batch. Returns false after the last one.
   *
   * @throws DefraException the errors of {@link BackupImport#read}
   */
  boolean step() throws IOException {
    try {
      List<BackupDocument> batch = batch();
      if (batch.isEmpty()) {
        return beginCorrecting();
      }
      if (isCorrecting) {
        transactions.transact(transaction -> correct(transaction, batch));
      } else {
        existing += transactions.transact(transaction -> create(transaction, batch));
        imported.keep();
        read += batch.size();
      }
      return true;
    } catch (UncheckedIOException failure) {
      throw failure.getCause();
    }
  }

  /**
   * Begins a second pass over the file if references must be corrected. Returns false if the import
   * is complete.
   */
  private boolean beginCorrecting() throws IOException {
    if (isCorrecting || !imported.hasMoved()) {
      return false;
    }
    reader.close();
    reader = open();
    isCorrecting = true;
    return true;
  }

  private List<BackupDocument> batch() throws IOException {
    var batch = new ArrayList<BackupDocument>();
    long end = reader.position() + BATCH_BYTES_MAX;
    while (batch.size() < BATCH_DOCUMENTS_MAX && reader.position() < end) {
      @Nullable BackupDocument next = reader.next();
      if (next == null) {
        break;
      }
      batch.add(next);
    }
    return batch;
  }

  /**
   * Creates a batch and returns how many of its documents existed before. Can run again after a
   * transaction conflict.
   */
  private int create(Transaction transaction, List<BackupDocument> batch) {
    imported.discard();
    var creating = new DocumentImport(transaction, principal, imported, changed);
    int found = 0;
    try {
      for (BackupDocument document : batch) {
        if (!creating.create(document, warnings)) {
          found++;
        }
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    return found;
  }

  private boolean correct(Transaction transaction, List<BackupDocument> batch) {
    var correcting = new DocumentImport(transaction, principal, imported, changed);
    try {
      for (BackupDocument document : batch) {
        correcting.correct(document);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    return true;
  }

  @Override
  public void close() throws IOException {
    try (imported;
        changed) {
      reader.close();
    }
  }
}
