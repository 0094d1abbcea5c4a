package io.defradb.replication.protocol.push;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Problem;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;

/**
 * Tracks the commits that are being received, and limits their number and size per peer and in
 * total. Thread-safe and non-blocking.
 */
final class IncomingCommits {
  /** Commits processed concurrently. */
  private static final int OPEN_MAX = 512;

  /** Guaranteed share of one peer; a replicator pushes fewer concurrently. */
  private static final int FAIR_OPEN = 64;

  /** Guaranteed share of one peer for the blocks that arrive with its commits. */
  private static final int FAIR_BYTES = 64 << 10;

  private final IncomingCommit.Services services;
  private final int bytesMax;
  private final FairShareLimiter<PeerId> memory;
  private final Map<Key, IncomingCommit> open = new HashMap<>();
  private final FairShareLimiter<PeerId> limiter = new FairShareLimiter<>(OPEN_MAX, FAIR_OPEN);
  private final LongAdder overloadRejections = new LongAdder();

  /**
   * Identifies a commit that is being received.
   *
   * @param from the peer from which it is fetched; an unresponsive one does not block others that
   *     have the commit
   */
  private record Key(Cid cid, PeerId from) {}

  IncomingCommits(IncomingCommit.Services services) {
    this.services = services;
    this.bytesMax = 4 * services.merges().memory().bufferBytes();
    this.memory = new FairShareLimiter<>(bytesMax, FAIR_BYTES);
  }

  /**
   * Receives a commit, or fails with BUSY. Concurrent calls for the same commit and peer share one
   * result.
   *
   * @param bundled blocks that arrived with the report and need not be fetched
   */
  CompletionStage<List<Problem>> receive(ReportedCommit commit, PeerId from, List<Bytes> bundled) {
    var key = new Key(commit.cid(), from);
    IncomingCommit incoming;
    synchronized (open) {
      IncomingCommit known = open.get(key);
      if (known != null) {
        return known.result();
      }
      if (!limiter.tryAcquire(from)) {
        return CompletableFuture.failedFuture(rejectAsOverload());
      }
      if (!memory.tryAcquire(from, bytes(bundled))) {
        limiter.release(from);
        return CompletableFuture.failedFuture(rejectAsOverload());
      }
      incoming = new IncomingCommit(this, services, commit, from, bundled);
      open.put(key, incoming);
    }
    incoming.start();
    return incoming.result();
  }

  /** Frees the slot of a commit that has reached its final state. */
  void remove(Cid cid, PeerId from, List<Bytes> bundled) {
    synchronized (open) {
      open.remove(new Key(cid, from));
      limiter.release(from);
      memory.release(from, bytes(bundled));
    }
  }

  /** A message that exceeds the limit is received alone. */
  private int bytes(List<Bytes> bundled) {
    return (int) Math.min(bytesMax, bundled.stream().mapToLong(Bytes::length).sum());
  }

  /** Counts a commit for which this node is too busy, and returns the error for the peer. */
  DefraException rejectAsOverload() {
    overloadRejections.increment();
    return new DefraException(ErrorCode.BUSY, "too many commits are being received");
  }

  long overloadRejections() {
    return overloadRejections.sum();
  }
}
