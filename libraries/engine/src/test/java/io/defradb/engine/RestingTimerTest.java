package io.defradb.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RestingTimerTest {
  private final Semaphore runs = new Semaphore(0);

  @Test
  void givenNoActivity_thenTasksPauseUntilTheNextActivity() throws InterruptedException {
    try (var timer = new RestingTimer(Duration.ofMillis(50), Duration.ofHours(1))) {
      timer.every(Duration.ofMillis(1), runs::release);
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
      while (runs.tryAcquire(100, TimeUnit.MILLISECONDS) || !timer.isResting()) {
        assertThat(end - System.nanoTime()).as("the time left to begin the rest").isPositive();
      }

      timer.noteActivity();

      assertThat(runs.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
    }
  }

  @Test
  void givenARestingTimer_thenTasksStillRunAfterEachRest() throws InterruptedException {
    try (var timer = new RestingTimer(Duration.ZERO, Duration.ofMillis(10))) {
      timer.every(Duration.ofMillis(1), runs::release);

      assertThat(runs.tryAcquire(3, 30, TimeUnit.SECONDS)).isTrue();
    }
  }
}
