package io.defradb.http.scheduling;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Submits a task to a bounded thread pool of the HTTP server, and reports a rejection as {@code
 * false} instead of throwing.
 */
public final class Workers {
  private Workers() {}

  /** Returns false if the executor is full. */
  public static boolean offer(Executor workers, Runnable work) {
    try {
      workers.execute(work);
      return true;
    } catch (RejectedExecutionException full) {
      return false;
    }
  }
}
