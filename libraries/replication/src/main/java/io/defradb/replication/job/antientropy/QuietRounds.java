package io.defradb.replication.job.antientropy;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.replication.job.antientropy.Transfer.ExchangedCollection;
import io.defradb.replication.protocol.headexchange.ChangeWatches;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Skips the rounds with a peer that cannot find anything new: two rounds in a row have succeeded,
 * this node compares the same documents, and the peer has reported no change. For collections that
 * are only pushed, a change of the peer's schema counts, and its commits do not. Thread-safe.
 */
final class QuietRounds {
  private static final int SETTLED_ROUNDS = 2;
  private static final Duration QUIET_MAX = Duration.ofHours(6);

  private final ChangeWatches watches;
  private final EventLoop loop;
  private final PeerId peer;
  private List<ExchangedCollection> compared = List.of();
  private long generation;
  private CompletableFuture<Void> changed = CompletableFuture.completedFuture(null);
  private int successes;
  private long lastRoundNanos;

  QuietRounds(ChangeWatches watches, EventLoop loop, PeerId peer) {
    this.watches = watches;
    this.loop = loop;
    this.peer = peer;
  }

  /**
   * Runs a round unless it can be skipped. Returns whether it was fruitless.
   *
   * @param catalogGeneration identifies this node's schema
   */
  CompletionStage<Boolean> run(
      List<ExchangedCollection> collections,
      long catalogGeneration,
      Supplier<CompletionStage<Boolean>> round) {
    boolean follows = collections.stream().anyMatch(next -> !next.followed().isEmpty());
    if (collections.isEmpty() || skips(collections, catalogGeneration, follows)) {
      return CompletableFuture.completedFuture(false);
    }
    return round
        .get()
        .whenComplete(
            (isFruitless, failure) -> ended(failure == null && !(follows && isFruitless)));
  }

  private synchronized boolean skips(
      List<ExchangedCollection> collections, long catalogGeneration, boolean follows) {
    List<ExchangedCollection> now =
        collections.stream()
            .map(it ->
                new ExchangedCollection(
                    it.collectionId(), it.followed(), it.isReplicated(), Set.of()))
            .toList();
    if (changed.isDone() || !now.equals(compared) || generation != catalogGeneration) {
      changed.complete(null);
      changed =
          watches.watch(peer, follows ? ChangeWatches.LOG_PROTOCOL : ChangeWatches.SCHEMA_PROTOCOL);
      compared = now;
      generation = catalogGeneration;
      successes = 0;
    }
    if (successes >= SETTLED_ROUNDS && loop.nanoTime() - lastRoundNanos < QUIET_MAX.toNanos()) {
      return true;
    }
    lastRoundNanos = loop.nanoTime();
    return false;
  }

  /** A slow round does not count, because some of its collections may still fail. */
  private synchronized void ended(boolean isSuccess) {
    boolean isFast = loop.nanoTime() - lastRoundNanos < CollectionRounds.SLOW.toNanos();
    successes = isSuccess && isFast ? successes + 1 : 0;
  }
}
