package io.defradb.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WorkersTest {
  @ParameterizedTest
  @EnumSource(Workers.Lane.class)
  void givenABlockedLane_thenRequestsAndAllOtherLanesRun(Workers.Lane blocked)
      throws InterruptedException {
    var workers = new Workers(2, name -> Thread::new);
    var release = new CompletableFuture<Void>();
    var ran = new CountDownLatch(Workers.Lane.values().length);
    try {
      for (int i = 0; i < 8; i++) {
        blocked.of(workers).execute(release::join);
      }
      for (Workers.Lane lane : Workers.Lane.values()) {
        (lane == blocked ? workers : lane.of(workers)).execute(ran::countDown);
      }
      assertThat(ran.await(30, TimeUnit.SECONDS)).isTrue();
      workers.shutdown();
      assertThat(workers.awaitTermination(1, TimeUnit.MILLISECONDS))
          .as("a lane still works")
          .isFalse();
    } finally {
      release.complete(null);
    }
    assertThat(workers.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
  }
}
