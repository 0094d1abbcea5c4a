package io.defradb.db;

import io.defradb.acp.DocumentAccess;
import io.defradb.acp.LostReaders;
import io.defradb.acp.NodeAccess;
import io.defradb.acp.Principal;
import io.defradb.acp.RightsStore;
import io.defradb.acp.field.FieldAccess;
import io.defradb.db.local.LocalState;
import io.defradb.db.log.LogReader;
import io.defradb.db.retention.marker.Markers;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.lens.Lenses;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A serializable database transaction that reads from a snapshot and gives access to documents,
 * commits and the schema catalog. It sees its own writes but no later writes of others, and is
 * applied completely or not at all.
 *
 * <p>A transaction with writes fails at commit with TXN_CONFLICT ({@code transaction conflict.
 * Please retry}) if a later commit changed a document or description that it has read. A read-only
 * transaction never fails at commit, and rejects writes with READ_ONLY_TXN. For one thread at a
 * time.
 */
public interface Transaction extends AutoCloseable {
  /** Returns an ID that is unique in this process and grows. */
  long id();

  boolean isReadOnly();

  /**
   * Sets a check that runs before every read of documents, commits and indexes, or removes it
   * ({@code null}). An exception from it ends the read.
   */
  default void onRead(@Nullable Runnable check) {}

  /**
   * Runs the check set by {@link #onRead}. Call it during long computations on data that was read
   * before.
   */
  default void check() {}

  /**
   * Sets an action that runs before and repeatedly while the transaction waits for another service
   * or transaction, or removes it ({@code null}). An exception from it ends the wait.
   */
  default void onWait(@Nullable Runnable action) {}

  /** Runs the action set by {@link #onWait}. */
  default void waiting() {}

  /** Sets the listener of {@link #noteDiscarded}, or removes it ({@code null}). */
  default void onDiscard(@Nullable DiscardListener listener) {}

  /** Records that a step of a query has read rows in vain. */
  default void noteDiscarded(long rows, Supplier<List<String>> missingIndexes) {}

  /** Returns the collections that this transaction sees, including its own changes. */
  Catalog catalog();

  /** Returns a reader of the documents that {@code principal} may see. */
  DocumentReader documents(Principal principal);

  /**
   * Records that this transaction has created a document because a search has found none. It then
   * conflicts with concurrent transactions that do the same, unless they have searched the same
   * fields for other values.
   *
   * @param values the values that the search requires, by the names of stored fields
   */
  default void noteAbsent(CollectionVersion collection, Map<String, Value> values) {}

  /** Records that a document is returned to a user, see {@link Database#onRead}. */
  default void noteRead(StoredDocument document) {}

  /** Records that a user has requested a document by its ID or key, and has not got it. */
  default void noteMissed(CollectionVersion collection, DocId docId) {}

  /** Returns a writer that makes changes on behalf of {@code principal}. */
  DocumentWriter writer(Principal principal);

  /** Returns the merger for commits of other nodes. */
  BlockMerger merger();

  /** Returns the reader of blocks and heads. */
  CommitReader commits();

  /** Returns the document permissions; changes are part of the transaction. */
  DocumentAccess access();

  /**
   * Logs that the rights of a stored document have changed, so that new readers receive it.
   *
   * @param lost includes every actor that has lost the right to read; others may be among them
   */
  default void noteAccess(CollectionVersion collection, DocId docId, LostReaders lost) {}

  /** Returns a principal's permissions for the fields that have a policy. */
  default FieldAccess fields(Principal principal) {
    return new FieldAccess(access(), principal, null);
  }

  /**
   * Returns the rights of documents as nodes exchange them; changes are part of the transaction.
   * Throws UNSUPPORTED if the database has no access control.
   */
  default RightsStore rights() {
    throw DocumentAccess.notAvailable();
  }

  /** Returns the permissions to administer the node; changes are part of the transaction. */
  NodeAccess nodeAccess();

  /** Returns the storage for node-local data, such as positions, generations and consumers. */
  LocalState local();

  /** Returns what this node remembers of evicted, cut and erased documents. */
  default Markers markers() {
    throw new UnsupportedOperationException("this database forgets nothing");
  }

  /**
   * Returns those of some documents that have commits of this node which have not reached their
   * destination. Call it before they are removed. It reads the committed state, and causes no
   * conflict.
   *
   * @param docIds {@code null} = all documents of the collection
   */
  default List<DocId> undelivered(CollectionVersion collection, @Nullable List<DocId> docIds) {
    return List.of();
  }

  /**
   * Returns those of some documents that lose commits if a peer has erased them: the {@link
   * #undelivered} ones, and those with {@link DeliveryProgress#unrelayed} commits.
   */
  default List<DocId> lostByErasure(
      CollectionVersion collection, List<DocId> docIds, String peerId) {
    return List.of();
  }

  /** Returns the lenses that migrate documents. */
  default Lenses lenses() {
    return Lenses.NONE;
  }

  /** Returns the log as of the transaction's snapshot, without its own writes. */
  LogReader log();

  /** Returns the access to the log and the documents by partition and by sender. */
  default Slices slices() {
    throw new UnsupportedOperationException("this database has no slices");
  }

  /**
   * Throws if the planned changes exceed the limits of one transaction, so that a long operation
   * fails at its start.
   *
   * @param changes number of documents to be changed, created or deleted
   * @throws io.defradb.error.DefraException TOO_LARGE
   */
  default void checkCapacity(long changes) {}

  /**
   * Moves the changes to disk if they use too much memory. Call it between many changes of {@link
   * #local}; other changes do it themselves.
   *
   * @throws io.defradb.error.DefraException TOO_LARGE if the store has no disk
   */
  default void limitMemory() {}

  /**
   * Returns the number of commits of documents that the transaction has made. If a failed operation
   * has raised it, the operation is half done.
   */
  default long commitCount() {
    return 0;
  }

  /**
   * Notes that this node loses states of a collection's documents. It may then continue from older
   * states, so its later increments must not count as successors of its earlier ones.
   */
  default void noteLostStates(String collectionId) {}

  /** Runs {@code action} after a successful commit, on the committing thread. */
  void afterCommit(Runnable action);

  /**
   * Applies all changes and writes the log entries. Returns after they are stored.
   *
   * @throws io.defradb.error.DefraException TXN_CONFLICT, STORAGE_FULL, STORAGE_FAILED: nothing was
   *     applied
   */
  void commit();

  /** Lets the commit use the reserve of a full disk, because it can end a right. */
  default void markUrgent() {}

  /**
   * Lets the commit return before its sync, whatever the durability of the database. Use it for
   * progress that the node makes again after a power failure. A transaction whose origin is a peer
   * needs no mark, because its acknowledgement waits for {@link Database#whenSynced}.
   */
  default void markRepeatable() {}

  /** Discards uncommitted changes. Idempotent. */
  @Override
  void close();

  /**
   * Returns the validity of the rows of materialized views; empty if the store does not track it.
   */
  default Optional<ViewStamps> viewStamps() {
    return Optional.empty();
  }

  /**
   * Gives the last change the present time. A transaction that has been open for long calls this
   * before its commit, so that a restore as of an earlier time omits it.
   */
  default void stampEnd() {}
}
