package io.defradb.db.merge;

import io.defradb.db.MergeOutcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Obtains from a peer the rights and field keys of protected documents, before their commits are
 * merged. Thread-safe and non-blocking.
 */
public interface RightsSource {
  /**
   * Merges a request with the rights that it needs.
   *
   * @param attempt queues the merge; it may be called again after a failure
   */
  CompletableFuture<MergeOutcome> merge(
      MergeRequest request, Function<SenderRights, CompletableFuture<MergeOutcome>> attempt);

  /**
   * Obtains the rights for a batch of requests at once. A request whose rights throw in the merge
   * must be passed to {@link #merge}. Reads the store.
   */
  CompletableFuture<Function<MergeRequest, SenderRights>> prepare(List<MergeRequest> requests);
}
