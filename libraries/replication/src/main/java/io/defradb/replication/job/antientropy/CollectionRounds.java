package io.defradb.replication.job.antientropy;

import io.defradb.libp2p.transport.EventLoop;
import io.defradb.replication.job.antientropy.Transfer.ExchangedCollection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the reconciliation of all collections with one peer, a few collections at a time, so
 * that a slow collection does not delay the others. Each round covers all collections. A slow
 * collection continues in the background: the rest of the round proceeds, and later rounds skip it
 * until it has finished. Rounds run one after the other. Thread-safe.
 */
final class CollectionRounds {
  /** Number of collections that are compared at a time. */
  static final int AT_ONCE = 4;

  /** Maximum number of collections that continue by themselves; further ones hold up the round. */
  static final int SLOW_MAX = 16;

  /** Time after which a collection counts as slow. */
  static final Duration SLOW = Duration.ofSeconds(30);

  private final EventLoop loop;
  private final Function<ExchangedCollection, CompletionStage<Boolean>> exchange;

  /** The IDs of the collections that continue by themselves. Used on the event loop only. */
  private final Set<String> slow = new HashSet<>();

  /**
   * Creates the rounds. {@code exchange} reconciles one collection without blocking, and returns
   * whether it differs although neither side could fetch anything.
   */
  CollectionRounds(
      EventLoop loop, Function<ExchangedCollection, CompletionStage<Boolean>> exchange) {
    this.loop = loop;
    this.exchange = exchange;
  }

  /**
   * Reconciles the collections, also after one of them has failed. Completes when all but the slow
   * ones have ended, with whether any of them still differs although nothing could be fetched, or
   * with the first failure.
   */
  CompletionStage<Boolean> run(Collection<ExchangedCollection> collections) {
    var round = new Round();
    loop.execute(() -> {
      collections.stream()
          .filter(collection -> !slow.contains(collection.collectionId()))
          .forEach(round.waiting::add);
      round.startNext();
    });
    return round.result;
  }

  /** One round. Used on the event loop only. */
  private final class Round {
    private final Queue<ExchangedCollection> waiting = new ArrayDeque<>();
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    private int running;
    private boolean isAnyFruitless;
    private @Nullable Throwable failure;

    void startNext() {
      while (running < AT_ONCE && !waiting.isEmpty()) {
        running++;
        start(waiting.remove());
      }
      if (running > 0) {
        return;
      }
      if (failure == null) {
        result.complete(isAnyFruitless && slow.isEmpty());
      } else {
        result.completeExceptionally(failure);
      }
    }

    private void start(ExchangedCollection collection) {
      String id = collection.collectionId();
      EventLoop.Timer timer = loop.schedule(SLOW, () -> continueWithout(id));
      var _ =
          exchange
              .apply(collection)
              .whenComplete((isFruitless, thrown) ->
                  loop.execute(() -> {
                    timer.cancel();
                    if (!slow.remove(id)) {
                      ended(isFruitless, thrown);
                    }
                  }));
    }

    private void continueWithout(String collectionId) {
      if (slow.size() < SLOW_MAX) {
        slow.add(collectionId);
        running--;
        startNext();
      }
    }

    private void ended(@Nullable Boolean isFruitless, @Nullable Throwable thrown) {
      running--;
      isAnyFruitless |= Boolean.TRUE.equals(isFruitless);
      failure = failure == null ? thrown : failure;
      startNext();
    }
  }
}
