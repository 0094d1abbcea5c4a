package io.defradb.db.merge;

import io.defradb.db.MergeOutcome;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Surrounds every merge, so that the rights of protected documents can be obtained before their
 * commits are applied. Thread-safe and non-blocking.
 */
@FunctionalInterface
public interface RightsGuard {
  /** Obtains no rights, and leaves every decision to the policies. */
  RightsGuard NONE = (request, attempt) -> attempt.apply(Check.NONE);

  /**
   * Merges a request.
   *
   * @param attempt queues the merge; it may be called again after a failure
   */
  CompletableFuture<MergeOutcome> merge(
      MergeRequest request, Function<Check, CompletableFuture<MergeOutcome>> attempt);

  /**
   * Obtains the rights for a batch of requests at once, and returns the check of each request. A
   * request whose check throws must be passed to {@link #merge}. Reads the store.
   */
  default CompletableFuture<Function<MergeRequest, Check>> prepare(List<MergeRequest> requests) {
    return CompletableFuture.completedFuture(request -> Check.NONE);
  }

  /** Takes part in the transactions of one merge. An exception discards the transaction. */
  @FunctionalInterface
  interface Check {
    /** Trusts no peer. */
    Check NONE = (transaction, collection, docId) -> false;

    /**
     * Returns whether the commits of a document are accepted whoever has signed them. It is called
     * for each document of a collection with a policy, before a commit of it is applied.
     */
    boolean isTrusted(Transaction transaction, CollectionVersion collection, DocId docId);

    /**
     * Returns whether a commit is accepted although the policy rejects its signer.
     *
     * @param signer a DID; {@code null} for an unsigned commit
     */
    default boolean admitsSigner(
        Transaction transaction,
        CollectionVersion collection,
        DocId docId,
        @Nullable String signer) {
      return false;
    }

    /**
     * Returns whether a commit may change protected fields although their policies reject its
     * signer.
     */
    default boolean admitsFields(
        Transaction transaction,
        CollectionVersion collection,
        DocId docId,
        @Nullable String signer) {
      return admitsSigner(transaction, collection, docId, signer);
    }

    /** Runs before the transaction is committed. */
    default void beforeCommit() {}
  }
}
