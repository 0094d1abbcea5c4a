package io.defradb.http.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.acp.Principal;
import io.defradb.http.CallerQuota;
import io.defradb.logging.Loggers;
import io.defradb.logging.TaskFailures;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LongQuerySchedulerTest {
  private static final CallerQuota ANONYMOUS =
      new CallerQuota(Principal.ANONYMOUS, (principal, permission) -> {});

  private final AtomicInteger queries = new AtomicInteger();
  private final AtomicLong nanos = new AtomicLong();
  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
  private final WorkerPool pool =
      new WorkerPool(1, 10, true, Thread::new, clock, new TaskFailures(Loggers.get("http")));
  private final LongQueryScheduler turns = new LongQueryScheduler(2, 10, queries, pool, nanos::get);
  private final List<String> entered = new CopyOnWriteArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @BeforeEach
  void waitForShortRequests() {
    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
  }

  @AfterEach
  void stop() {
    threads.shutdownNow();
    clock.shutdownNow();
    pool.executor().shutdownNow();
  }

  private void enter(String name) {
    int before = queries.get();
    threads.execute(() -> {
      turns.enter(ANONYMOUS, () -> {});
      entered.add(name);
    });
    await().until(() -> queries.get() == before + 1);
  }

  @Test
  void givenTwoCores_whenNobodyElseAsks_thenTwoRunAndTheThirdFollowsTheFirstThatEnds() {
    enter("a");
    enter("b");
    await().until(() -> entered.size() == 2);
    enter("c");
    enter("d");
    turns.leave();
    await().until(() -> entered.size() == 3);
    assertThat(entered).endsWith("c");
  }

  @Test
  void givenTwoCores_whenAShortRequestWasAnswered_thenOneIsKeptForAWhile() {
    enter("a");
    enter("b");
    await().until(() -> entered.size() == 2);
    turns.noteShortRequest();
    var looks = new AtomicInteger();
    threads.execute(() -> {
      turns.pass(looks::incrementAndGet);
      entered.add("a again");
    });
    await().until(() -> looks.get() >= 3);
    assertThat(entered).hasSize(2);
    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
    await().until(() -> entered.contains("a again"));
  }

  @Test
  void givenAQueryThatWaits_whenItIsNotWantedAnyMore_thenItLeavesTheLine() {
    enter("a");
    enter("b");
    await().until(() -> entered.size() == 2);
    var isLeft = new AtomicInteger();
    threads.execute(() -> {
      try {
        turns.enter(
            ANONYMOUS,
            () -> {
              throw new IllegalStateException("left");
            });
      } catch (IllegalStateException left) {
        isLeft.incrementAndGet();
      }
    });
    await().until(() -> isLeft.get() == 1);
    assertThat(queries).hasValue(2);
  }

  @Test
  void givenTheLimitIsReached_whenACallerWithAnIdentityEnters_thenItGetsATurn() {
    queries.set(10);
    assertThatThrownBy(() -> turns.enter(ANONYMOUS, () -> {}))
        .hasMessageContaining("too many long queries");
    turns.enter(new CallerQuota(new Principal("did:key:a"), ANONYMOUS.administration()), () -> {});
    assertThat(queries).hasValue(11);
    turns.leave();
  }
}
