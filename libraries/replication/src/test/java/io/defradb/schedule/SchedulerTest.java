package io.defradb.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.transport.memory.Schedule;
import io.defradb.retry.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class SchedulerTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final Schedule clock = new Schedule();
  private final Scheduler scheduler = new Scheduler(clock, this::work, new Random(1));
  private int rejections;
  private int runs;

  private void work(Runnable step) {
    if (rejections-- > 0) {
      throw new RejectedExecutionException("the queue is full");
    }
    clock.execute(step);
  }

  @Test
  void givenARun_whenRequestedSeveralTimes_thenOneMoreFollowsIt() {
    var end = new CompletableFuture<Outcome>();
    Task task =
        scheduler.task(
            "Testing",
            Backoff.LOCAL,
            () -> {
              runs++;
              return end;
            });
    for (int i = 0; i < 3; i++) {
      task.request();
      clock.runFor(MINUTE);
    }
    assertThat(runs).isEqualTo(1);
    end.complete(Outcome.DONE);
    clock.runFor(MINUTE);
    assertThat(runs).isEqualTo(2);
  }

  @Test
  void givenFullWorkersAndAJobThatFailsInEveryWay_whenRequestedOnce_thenItRunsUntilItSucceeds() {
    rejections = 3;
    Task task =
        scheduler.task(
            "Testing",
            Backoff.LOCAL,
            () ->
                switch (++runs) {
                  case 1 -> throw new IllegalStateException("a bug");
                  case 2 -> throw new StackOverflowError();
                  case 3 -> CompletableFuture.failedFuture(new RejectedExecutionException());
                  default -> Outcome.DONE.now();
                });
    task.request();
    clock.runFor(MINUTE);
    assertThat(runs).isEqualTo(4);
    assertThat(task.isIdle()).isTrue();
    assertThat(clock.taskFailures().counts()).containsEntry("Testing", 2L);
  }

  @Test
  void givenAPeriodicJobThatThrows_whenTimePasses_thenItKeepsItsPeriodUntilTheSchedulerCloses() {
    scheduler
        .periodic(
            "Testing",
            MINUTE,
            () -> {
              runs++;
              throw new IllegalStateException("a bug");
            })
        .request();
    clock.runFor(Duration.ofSeconds(150));
    assertThat(runs).isEqualTo(3);
    scheduler.close();
    clock.runFor(Duration.ofHours(1));
    assertThat(runs).isEqualTo(3);
  }

  @Test
  void givenSerialSteps_whenOneThrows_thenTheOthersRunInOrder() {
    var tasks = new SerialTasks(scheduler);
    List<Integer> order = new ArrayList<>();
    tasks.execute(() -> order.add(1));
    tasks.execute(() -> {
      throw new IllegalStateException("a bug");
    });
    tasks.execute(() -> order.add(2));
    clock.runFor(Duration.ofMillis(1));
    assertThat(order).containsExactly(1, 2);
  }

  @Test
  void givenATaskOfAScope_whenItsJobThrows_thenTheScopeEndsAndNothingElseRuns() {
    List<Throwable> failures = new ArrayList<>();
    var scope = new TaskScope(new SerialTasks(scheduler), failures::add);
    scope.schedule(Duration.ofSeconds(5), () -> runs++);
    scope
        .task(
            Backoff.LOCAL,
            () -> {
              throw new IllegalStateException("a bug");
            })
        .request();
    clock.runFor(MINUTE);
    assertThat(failures).hasSize(1);
    assertThat(runs).isZero();
  }
}
