package io.defradb.db.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.db.Transaction;
import io.defradb.db.feed.Deliveries.Delivered;
import io.defradb.event.EventBus;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeliveriesTest {
  private static final Duration TTL = Duration.ofDays(1);
  private final LogDatabase database = new LogDatabase();
  private final FeedState state = FeedState.open(database.store, "boot", new Random(1));
  private final Instant now = Instant.parse("2026-01-02T03:04:05Z");
  private final Feed feed = new Feed(database, state, new EventBus(), () -> now);
  private Feed.Start.After read = new Feed.Start.After(9, now);

  @BeforeEach
  void write() {
    for (int i = 1; i <= 9; i++) {
      database.append(now, LogDatabase.change("User", "bae-" + i, i));
    }
  }

  @Test
  void givenSeveralTasks_whenAllHaveReported_thenTheirCommonRangeCounts() {
    report("a", 2, 7, 0);
    assertThat(of("User").blockingReason()).contains("shard 1/2");
    report("b", 0, 5, 1);
    assertThat(of("User")).isEqualTo(new Delivered(2, 5, ""));
    assertThat(of("Post").blockingReason()).contains("does not capture Post");
  }

  @Test
  void givenReassignedShards_whenEachHasANewTask_thenTheFormerLeaseEnds() {
    report("both", 0, 3, 0, 1);
    report("a", 0, 7, 0);
    assertThat(of("User").throughSeq()).isZero();
    assertThat(feed.consumers()).extracting(FeedConsumer::name).containsExactly("a", "both");
    report("b", 0, 8, 1);
    assertThat(of("User")).isEqualTo(new Delivered(0, 7, ""));
    assertThat(feed.consumers()).extracting(FeedConsumer::name).containsExactly("a", "b");
  }

  @Test
  void givenAReport_whenTheFeedIsRenewedOrTheLeaseDeleted_thenNothingCounts() {
    report("both", 0, 9, 0, 1);
    state.renew();
    assertThat(of("User").blockingReason()).contains("renewed");
    report("both", 0, 9, 0, 1);
    feed.unregister("both");
    assertThat(of("User").blockingReason()).contains("has not reported to this node");
  }

  @Test
  void givenAnImpossibleReport_whenRegistered_thenItIsRejected() {
    assertThatThrownBy(() -> report("a", 0, 10, 0)).isInstanceOf(FeedGoneException.class);
    assertThatThrownBy(() -> report("a", 0, 5, 2)).hasMessageContaining("shards must be");
    read = new Feed.Start.After(9, now.minusSeconds(1));
    assertThatThrownBy(() -> report("a", 0, 5, 0)).hasMessageContaining("another copy");
    assertThat(feed.consumers()).isEmpty();
  }

  private void report(String task, long after, long through, Integer... shards) {
    var report =
        new DeliveryReport(
            "lake",
            state.feedId(),
            2,
            Set.of(shards),
            Map.of("User", new Delivered(after, through, "")));
    feed.register(task, state.feedId(), through, TTL, report, read);
  }

  private Delivered of(String collection) {
    try (Transaction transaction = database.begin(true)) {
      return Deliveries.of(
          state,
          transaction.local(),
          "lake",
          transaction.catalog().activeByName(collection).orElseThrow());
    }
  }
}
