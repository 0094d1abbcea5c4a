package io.defradb.lens;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Enforces a time limit on a call into a WebAssembly module by interrupting the calling thread. The
 * WASM runtime checks for interrupts at every call and loop iteration. An interrupt that comes too
 * late is cleared. Not thread-safe.
 */
final class CallTimer {
  private final ScheduledExecutorService scheduler;
  private final long millisMax;
  private @Nullable ScheduledFuture<?> alarm;
  private boolean isInside;
  private boolean isRung;

  CallTimer(ScheduledExecutorService scheduler, long millisMax) {
    this.scheduler = scheduler;
    this.millisMax = millisMax;
  }

  void enter() {
    Thread inside = Thread.currentThread();
    synchronized (this) {
      isInside = true;
      isRung = false;
    }
    alarm = scheduler.schedule(() -> ring(inside), millisMax, TimeUnit.MILLISECONDS);
  }

  private synchronized void ring(Thread inside) {
    if (isInside) {
      isRung = true;
      inside.interrupt();
    }
  }

  /** Stops the timer and returns whether the time limit was exceeded. */
  boolean leave() {
    ScheduledFuture<?> running = alarm;
    if (running != null) {
      running.cancel(false);
    }
    synchronized (this) {
      isInside = false;
      if (isRung) {
        Thread.interrupted();
      }
      return isRung;
    }
  }
}
