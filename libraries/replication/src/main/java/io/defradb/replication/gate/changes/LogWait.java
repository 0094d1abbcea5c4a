package io.defradb.replication.gate.changes;

import java.util.concurrent.CompletableFuture;

/** A request that waits for a log entry of its interest. Thread-safe. */
final class LogWait {
  /** The result of a wait after which the request reads no more. */
  static final long ENDED = -1;

  final Poll.Interest interest;

  /** Completes with the sequence number up to which no entry is of interest. */
  final CompletableFuture<Long> result = new CompletableFuture<>();

  /** No entry up to this sequence number is of interest. Only the running scan changes it. */
  volatile long seq;

  LogWait(Poll.Interest interest) {
    this.interest = interest;
    this.seq = interest.seq();
  }

  /** Lets the request read the entries that were not examined yet. */
  void wake() {
    result.complete(seq);
  }
}
