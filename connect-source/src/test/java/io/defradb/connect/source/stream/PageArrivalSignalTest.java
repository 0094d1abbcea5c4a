package io.defradb.connect.source.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PageArrivalSignalTest {
  private static final Duration LONG = Duration.ofMinutes(5);

  private final PageArrivalSignal pageArrivalSignal = new PageArrivalSignal();

  @Test
  void givenAnArrivalBetweenLookAndWait_whenAwaited_thenItIsNotMissed() throws Exception {
    long seen = pageArrivalSignal.count();
    pageArrivalSignal.add();
    pageArrivalSignal.awaitAfter(seen, LONG);
    assertThat(pageArrivalSignal.count()).isEqualTo(seen + 1);
  }

  @Test
  void givenAWait_whenSomethingArrives_thenItEndsAtOnce() throws Exception {
    long seen = pageArrivalSignal.count();
    CompletableFuture<Void> waiter =
        CompletableFuture.runAsync(() ->
            assertThatCode(() -> pageArrivalSignal.awaitAfter(seen, LONG))
                .doesNotThrowAnyException());
    pageArrivalSignal.add();
    waiter.get(60, TimeUnit.SECONDS);
  }

  @Test
  void givenNothing_whenTimeIsUp_thenTheWaitEnds() throws Exception {
    pageArrivalSignal.awaitAfter(pageArrivalSignal.count(), Duration.ofMillis(1));
    assertThat(pageArrivalSignal.count()).isZero();
  }
}
