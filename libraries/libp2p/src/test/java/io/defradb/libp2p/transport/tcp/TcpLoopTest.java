package io.defradb.libp2p.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.transport.EventLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class TcpLoopTest {
  @AutoClose private final TcpLoops loops = new TcpLoops(2, Thread::new);
  private final EventLoop loop = loops.next();
  private final AtomicInteger runs = new AtomicInteger();

  private void failOnce() {
    if (runs.incrementAndGet() == 1) {
      throw new NoClassDefFoundError("in a test");
    }
  }

  /** Returns when the loop has run all timers that are due before the delay. */
  private void pass(Duration delay) throws Exception {
    var passed = new CompletableFuture<Void>();
    loop.schedule(delay, () -> passed.complete(null));
    passed.get(1, TimeUnit.MINUTES);
  }

  @Test
  void givenARecurringTask_whenARunThrows_thenItIsCountedAndRepeatedOnce() throws Exception {
    loop.scheduleRecurring("Beating", Duration.ZERO, this::failOnce);
    pass(Duration.ZERO);
    pass(Duration.ofMillis(1_100));

    assertThat(runs).hasValue(2);
    assertThat(loops.next().taskFailures().counts()).containsEntry("Beating", 1L);
  }

  @Test
  void givenAFailedRun_whenItsTimerIsCancelled_thenItIsNotRepeated() throws Exception {
    loop.execute(() -> {
      EventLoop.Timer timer = loop.scheduleRecurring("Beating", Duration.ZERO, this::failOnce);
      loop.schedule(Duration.ZERO, timer::cancel);
    });
    pass(Duration.ZERO);
    pass(Duration.ofMillis(1_100));

    assertThat(runs).hasValue(1);
  }

  @Test
  void givenASingleTimer_whenItThrows_thenItIsCounted() throws Exception {
    loop.schedule(Duration.ZERO, this::failOnce);
    pass(Duration.ZERO);

    assertThat(loop.taskFailures().counts()).containsEntry("A network timer", 1L);
  }
}
