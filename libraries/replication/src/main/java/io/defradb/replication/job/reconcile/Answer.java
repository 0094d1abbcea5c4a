package io.defradb.replication.job.reconcile;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The result of asking a {@link Question}. A failure is an exception. */
public enum Answer {
  /** Nothing is left to ask until the next {@link Occasion}. */
  NOTHING,
  /** The comparison is complete, and what differed is repaired. */
  SETTLED,
  /** Something is still open, and asking again at once would not change it. */
  OPEN,
  /** The question has made progress, and more is left. */
  MORE,
  /** Nothing was asked, because a backlog or another question goes first. */
  BUSY;

  public CompletionStage<Answer> now() {
    return CompletableFuture.completedFuture(this);
  }
}
