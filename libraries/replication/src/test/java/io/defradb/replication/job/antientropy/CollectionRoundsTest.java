package io.defradb.replication.job.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.transport.memory.Schedule;
import io.defradb.replication.job.antientropy.Transfer.ExchangedCollection;
import io.defradb.replication.protocol.headexchange.DocumentSubset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CollectionRoundsTest {
  private static final Duration MOMENT = Duration.ofSeconds(1);

  private final Schedule loop = new Schedule();
  private final List<String> started = new ArrayList<>();

  /** The collections that take long; the others end at once. */
  private final Map<String, CompletableFuture<Boolean>> slow = new HashMap<>();

  private final CollectionRounds rounds =
      new CollectionRounds(
          loop,
          collection -> {
            started.add(collection.collectionId());
            return slow.getOrDefault(
                collection.collectionId(), CompletableFuture.completedFuture(false));
          });

  private CompletionStage<Boolean> run(int count) {
    return rounds.run(
        IntStream.range(0, count)
            .mapToObj(i -> new ExchangedCollection("c" + i, DocumentSubset.ALL, false, Set.of()))
            .toList());
  }

  private void slow(int count) {
    IntStream.range(0, count).forEach(i -> slow.put("c" + i, new CompletableFuture<>()));
  }

  @Test
  void givenSlowCollections_whenTheyTakeLong_thenTheOthersContinueAndTheRoundEnds() {
    slow(CollectionRounds.AT_ONCE);
    var round = run(10).toCompletableFuture();
    loop.runFor(MOMENT);
    assertThat(started).hasSize(CollectionRounds.AT_ONCE);
    loop.runFor(CollectionRounds.SLOW);
    assertThat(started).hasSize(10);
    assertThat(round).isCompletedWithValue(false);
  }

  @Test
  void givenASlowCollection_whenTheNextRoundBegins_thenItIsComparedOnlyAfterItHasEnded() {
    slow(1);
    run(2);
    loop.runFor(CollectionRounds.SLOW.plus(MOMENT));
    run(2);
    loop.runFor(MOMENT);
    assertThat(started).containsExactly("c0", "c1", "c1");
    slow.remove("c0").complete(true);
    loop.runFor(MOMENT);
    run(2);
    loop.runFor(MOMENT);
    assertThat(started).containsExactly("c0", "c1", "c1", "c0", "c1");
  }

  @Test
  void givenManySlowCollections_whenTheyTakeLong_thenOnlyALimitedNumberRunsAtATime() {
    slow(100);
    run(100);
    loop.runFor(CollectionRounds.SLOW.multipliedBy(100));
    assertThat(started).hasSize(CollectionRounds.SLOW_MAX + CollectionRounds.AT_ONCE);
  }

  @Test
  void givenAFailure_whenTheRoundEnds_thenTheOthersWereComparedAndItFails() {
    slow.put("c0", CompletableFuture.failedFuture(new IllegalStateException("lost")));
    var round = run(10).toCompletableFuture();
    loop.runFor(MOMENT);
    assertThat(started).hasSize(10);
    assertThat(round).isCompletedExceptionally();
  }
}
