package io.defradb.db.backup;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.json.JsonWording;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Imports a JSON backup of any size, with one transaction for each batch of documents. Existing
 * documents stay unchanged, so an interrupted import can be completed by repeating it. For one
 * thread at a time.
 */
public final class BatchedImport implements AutoCloseable {
  private static final int BATCH_DOCUMENTS_MAX = 500;
  private static final long BATCH_BYTES_MAX = 4L << 20;

  private final BackupSource file;
  private final HistoryRestore.Transactions transactions;
  private final Principal principal;
  private final JsonWording wording;
  private final long documents;
  private final ImportedDocuments imported = new ImportedDocuments();

  private final ChangedDocuments changed = new ChangedDocuments();
  private BackupReader reader;
  private boolean isCorrecting;
  private long read;
  private long existing;

  /**
   * The progress of an import.
   *
   * @param documents number of stored documents
   * @param existing how many of them existed before
   * @param total number of documents in the file
   */
  public record Progress(long documents, long existing, long total) {}

  /**
   * Opens an import and checks the whole file, without changing anything.
   *
   * @param wording words the errors of the file's JSON
   * @throws DefraException INVALID_JSON, COLLECTION_NOT_FOUND
   */
  public BatchedImport(
      BackupSource file,
      HistoryRestore.Transactions transactions,
      Principal principal,
      JsonWording wording)
      throws IOException {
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

  public Progress progress() {
    return new Progress(isCorrecting ? documents : read, existing, documents);
  }

  /**
   * Imports the next batch. Returns false after the last one.
   *
   * @throws DefraException as {@link BackupImport#read}, with the number of documents stored so far
   */
  public boolean step() throws IOException {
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
    } catch (DefraException refused) {
      throw stopped(refused);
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
        found += creating.create(document) ? 0 : 1;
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

  private DefraException stopped(DefraException refused) {
    Map<String, Object> context = new LinkedHashMap<>();
    context.put("Stored", progress().documents());
    context.put("Documents", documents);
    return new DefraException(
        refused.code(),
        "the import stopped, repeat it to import the other documents",
        context,
        refused);
  }

  @Override
  public void close() throws IOException {
    try (imported;
        changed) {
      reader.close();
    }
  }
}
