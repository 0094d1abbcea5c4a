package io.defradb.db.ingest;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.error.DefraException;

/**
 * Applies records of a source without offsets, like {@link Ingest}. The source stores its own
 * progress in the same transaction. Not thread-safe.
 */
public final class IngestTransaction implements AutoCloseable {
  private final Transaction transaction;
  private final Transaction snapshot;
  private final OperationApplier applier;

  /** Begins a transaction. {@code source} is the name that the change feed shows. */
  public IngestTransaction(Database database, String source, Principal principal) {
    transaction = database.begin(new Origin.Ingest(source));
    try {
      snapshot = database.begin(true);
    } catch (RuntimeException failure) {
      transaction.close();
      throw failure;
    }
    applier =
        new OperationApplier(
            transaction, snapshot, principal, new SourcePartition(source, "", "", "", 0));
  }

  /** Returns the transaction, which the caller commits. */
  public Transaction transaction() {
    return transaction;
  }

  /**
   * Applies an operation. The transaction must not be committed after an exception.
   *
   * @throws IngestException if the operation is the cause
   */
  public IngestResult.Outcome apply(IngestOperation operation) {
    try {
      return applier.apply(operation);
    } catch (DefraException e) {
      throw Ingest.isOperationsFault(e) ? new IngestException(0, operation.offset(), e) : e;
    }
  }

  @Override
  public void close() {
    try {
      snapshot.close();
    } finally {
      transaction.close();
    }
  }
}
