package io.defradb.db.backup;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.backup.BatchedImport.Progress;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonWording;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Imports a large JSON backup step by step, so that a failed import changes nothing. All batches
 * share one transaction. If that is not possible, all batches are tried first, and then committed
 * one by one. For one thread at a time.
 */
public final class LargeImport implements AutoCloseable {
  private enum Pass {
    TOGETHER,
    TRIAL,
    SEPARATE
  }

  private final BackupSource file;
  private final Database database;
  private final Principal principal;
  private final JsonWording wording;
  private final boolean isPartial;
  private final Transaction together;
  private Pass pass = Pass.TOGETHER;
  private BatchedImport batches;
  private @Nullable Progress afterFailure;

  /**
   * Opens an import and checks the syntax and the collections of the whole file.
   *
   * @param wording words the errors of the file's JSON
   * @param isPartial whether the import may leave documents out
   * @throws DefraException INVALID_JSON, COLLECTION_NOT_FOUND
   */
  public LargeImport(
      BackupSource file,
      Database database,
      Principal principal,
      JsonWording wording,
      boolean isPartial)
      throws IOException {
    this.file = file;
    this.database = database;
    this.principal = principal;
    this.wording = wording;
    this.isPartial = isPartial;
    this.together = database.begin(false);
    try {
      this.batches =
          new BatchedImport(
              file, RestoreTransactions.together(together), principal, wording, isPartial);
    } catch (IOException | RuntimeException | Error e) {
      together.close();
      throw e;
    }
  }

  /** Returns how many documents were read, or how many are stored once the import has ended. */
  public Progress progress() {
    return afterFailure == null ? batches.progress() : afterFailure;
  }

  public BackupWarnings warnings() {
    return batches.warnings();
  }

  /**
   * Imports the next batch. Returns false when all documents are stored.
   *
   * @throws DefraException the errors of {@link BackupImport#read}, saying what is stored
   */
  public boolean step() throws IOException {
    try {
      return switch (pass) {
        case TOGETHER -> stepTogether();
        case TRIAL -> batches.step() || begin(Pass.SEPARATE);
        case SEPARATE -> batches.step();
      };
    } catch (DefraException failure) {
      throw stopped(failure);
    }
  }

  private boolean stepTogether() throws IOException {
    try {
      if (batches.progress().documents() == 0) {
        together.checkCapacity(batches.progress().total());
      }
      if (batches.step()) {
        return true;
      }
      together.commit();
      return false;
    } catch (DefraException failure) {
      if (!RestoreTransactions.needsSeparate(failure)) {
        throw failure;
      }
      together.close();
      return begin(failure.code() == ErrorCode.TXN_CONFLICT ? Pass.SEPARATE : Pass.TRIAL);
    }
  }

  private boolean begin(Pass next) throws IOException {
    batches.close();
    HistoryRestore.Transactions transactions =
        next == Pass.TRIAL
            ? RestoreTransactions.discarded(database)
            : RestoreTransactions.separate(database);
    batches = new BatchedImport(file, transactions, principal, wording, isPartial);
    pass = next;
    return true;
  }

  private DefraException stopped(DefraException failure) {
    Progress progress = batches.progress();
    if (pass != Pass.SEPARATE) {
      afterFailure = new Progress(0, 0, progress.total());
      return new DefraException(failure.code(), "the import failed and changed nothing", failure);
    }
    Map<String, Object> context = new LinkedHashMap<>();
    context.put("Stored", progress.documents());
    context.put("Documents", progress.total());
    return new DefraException(
        failure.code(),
        "the import stopped, repeat it to import the other documents",
        context,
        failure);
  }

  /** Ends the import, and discards what is not committed. */
  @Override
  public void close() throws IOException {
    try (together) {
      batches.close();
    }
  }
}
