package io.defradb.libp2p.host;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Applies backpressure to a libp2p stream by limiting the messages that were received but not
 * handled yet. Reading pauses when the limit is reached and resumes when fewer than half of it are
 * pending.
 */
public final class PendingMessageLimiter {
  private final Stream stream;
  private final int messagesMax;
  private final AtomicInteger waiting = new AtomicInteger();
  private volatile boolean isPaused;

  /** Creates a backlog. Reading pauses while {@code messagesMax} messages are pending. */
  public PendingMessageLimiter(Stream stream, int messagesMax) {
    this.stream = stream;
    this.messagesMax = messagesMax;
  }

  /**
   * Passes a message to its receiver. Call it on the connection's event loop.
   *
   * @param receiver accepts a callback that it must run, on any thread, once the message is handled
   */
  public void add(Consumer<Runnable> receiver) {
    if (waiting.incrementAndGet() >= messagesMax) {
      isPaused = true;
      stream.pause();
    }
    receiver.accept(this::handled);
    resumeWhenFew();
  }

  private void handled() {
    waiting.decrementAndGet();
    if (isPaused) {
      stream.execute(this::resumeWhenFew);
    }
  }

  private void resumeWhenFew() {
    if (isPaused && waiting.get() < messagesMax / 2) {
      isPaused = false;
      stream.resume();
    }
  }
}
