package io.defradb.http.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TaskQueueTest {
  private static final int THREADS = 4;
  private static final int WAITING_MAX = 3;

  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final ThreadPoolExecutor pool =
      new ThreadPoolExecutor(
          THREADS, THREADS, 1, TimeUnit.MINUTES, new TaskQueue(WAITING_MAX), this::newThread);

  private Thread newThread(Runnable work) {
    var thread = new Thread(work);
    threads.add(thread);
    return thread;
  }

  @AfterEach
  void stop() {
    pool.shutdownNow();
  }

  /** Returns when every thread has run once and waits idle in the queue. */
  private void startAll() throws Exception {
    pool.prestartAllCoreThreads();
    var met = new CountDownLatch(THREADS);
    for (int i = 0; i < THREADS; i++) {
      await().until(() -> Workers.offer(pool, meet(met)));
    }
    assertThat(met.await(10, TimeUnit.SECONDS)).isTrue();
    await().until(() -> threads.stream().allMatch(TaskQueueTest::isIdle));
  }

  /**
   * Returns whether a thread waits idle. Only the queue waits with a timeout; {@link #meet} waits
   * without one.
   */
  private static boolean isIdle(Thread thread) {
    return thread.getState() == Thread.State.TIMED_WAITING;
  }

  private static Runnable meet(CountDownLatch all) {
    return () -> {
      all.countDown();
      try {
        all.await();
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
      }
    };
  }

  @Test
  void givenIdleThreads_whenOneTaskComesAfterTheOther_thenTheSameThreadRunsThem() throws Exception {
    startAll();
    Callable<Thread> self = Thread::currentThread;
    Set<Thread> used = new HashSet<>();
    for (int i = 0; i < 20; i++) {
      Thread thread = pool.submit(self).get(10, TimeUnit.SECONDS);
      used.add(thread);
      await().until(() -> isIdle(thread)); // for the next one
    }
    assertThat(used).hasSize(1);
  }

  @Test
  void givenAllThreadsBusy_thenSoManyTasksWaitAndOneMoreIsRefused() throws Exception {
    startAll();
    var all = new CountDownLatch(THREADS + 1);
    for (int i = 0; i < THREADS; i++) {
      pool.execute(meet(all));
    }
    await().until(() -> all.getCount() == 1);
    var ran = new AtomicInteger();
    for (int i = 0; i < WAITING_MAX; i++) {
      assertThat(Workers.offer(pool, ran::incrementAndGet)).isTrue();
    }
    assertThat(Workers.offer(pool, ran::incrementAndGet)).isFalse();
    all.countDown();
    await().until(() -> ran.get() == WAITING_MAX);
  }

  @Test
  void givenManyThatOffer_thenEveryTaskThatIsTakenRunsOnce() throws Exception {
    var taken = new AtomicLong();
    var ran = new AtomicLong();
    var offering = Executors.newFixedThreadPool(3);
    for (int i = 0; i < 3; i++) {
      offering.execute(() -> {
        for (int n = 0; n < 50_000; n++) {
          if (Workers.offer(pool, ran::incrementAndGet)) {
            taken.incrementAndGet();
          }
        }
      });
    }
    offering.shutdown();
    assertThat(offering.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
    await().until(() -> ran.get() == taken.get());
    pool.shutdown();
    assertThat(pool.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
    assertThat(ran.get()).isEqualTo(taken.get()).isPositive();
  }
}
