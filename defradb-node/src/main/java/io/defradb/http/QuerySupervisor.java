package io.defradb.http;

import io.defradb.db.Transaction;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Applies the server's limits to the queries and mutations of one HTTP request. */
public interface QuerySupervisor {
  /**
   * Runs {@code work} on {@code transaction}. A stream runs several queries, one after the other.
   *
   * @param isMutation whether the work writes
   * @throws io.defradb.error.DefraException TOO_LARGE if it took too long, BUSY if the node is
   *     overloaded or stops, UNAVAILABLE if its client has disconnected
   */
  void run(Transaction transaction, CallerQuota quota, boolean isMutation, Runnable work);

  /** Gives the text by which the log of slow queries describes the next work. */
  default void describe(Supplier<String> textWithoutValues) {}

  /** Fails a result when the client disconnects, or an administrator cancels the request. */
  default void await(CompletableFuture<?> result) {}

  /** Throws if an administrator has cancelled the request. */
  default void checkCancelled() {}

  /** Returns whether the last work was aborted. Only the thread that ran it may call this. */
  boolean wasAborted();
}
