package io.defradb.http.dispatch;

import io.defradb.http.StreamBuffer;
import io.defradb.http.StreamSource;
import io.defradb.http.scheduling.Workers;
import io.netty.channel.Channel;
import io.netty.util.concurrent.ScheduledFuture;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves the chunks of a streamed HTTP response from their producer to the client's Netty channel,
 * with backpressure. It pulls on a worker while the channel is writable, and otherwise waits
 * without a thread.
 *
 * <p>{@code wakes} counts reasons to run. The caller that raises it from zero gives the pump to a
 * worker, and a worker leaves only after it brought the count back to zero. So pulls never overlap
 * and no wake-up is lost.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, seen there
public final class StreamPump {
  /** Writes a stream to the channel, on the pump's worker. */
  public interface Output {
    /** Writes the bytes of one pull. The channel must count them as pending at once. */
    void write(ByteBuffer bytes);

    /** Ends a complete stream. */
    void complete();

    /** Ends an incomplete stream, so that the client notices it. */
    void truncate();
  }

  /** Bytes after which the worker is free for other tasks. */
  private static final int TURN_BYTES_MAX = 1024 * 1024;

  private static final long RETRY_MILLIS = 20;

  private final ServerContext server;
  private final Channel channel;
  private final StreamSource source;
  private final Output output;
  private final Consumer<Throwable> failureLog;
  private final Consumer<StreamPump> done;
  private final AtomicInteger wakes = new AtomicInteger();
  private final StreamBuffer buffer = new StreamBuffer();
  private volatile boolean isCancelled;
  private boolean isOpened;
  private boolean isClosed;
  private final AtomicLong sentBytes = new AtomicLong();
  private @Nullable ScheduledFuture<?> wakeUp;

  /**
   * @param done runs once, on a worker, when the source is closed
   */
  public StreamPump(
      ServerContext server,
      Channel channel,
      StreamSource source,
      Output output,
      Consumer<Throwable> failureLog,
      Consumer<StreamPump> done) {
    this.server = server;
    this.channel = channel;
    this.source = source;
    this.output = output;
    this.failureLog = failureLog;
    this.done = done;
  }

  public long sentBytes() {
    return sentBytes.get();
  }

  /** Runs the pump after a change: new data, a writable channel, elapsed time. */
  public void wake() {
    if (wakes.getAndIncrement() == 0) {
      schedule();
    }
  }

  /** Cancels the stream because the client has disconnected. */
  public void cancel() {
    isCancelled = true;
    wake();
  }

  /**
   * Cancels an endless stream when the client has closed its side. Returns false if the client
   * still receives the rest.
   */
  public boolean cancelIfEndless() {
    if (source.hasEnd()) {
      return false;
    }
    cancel();
    return true;
  }

  /** Ends the stream from this side; the client sees its connection close. */
  void cut() {
    isCancelled = true;
    channel.close();
    wake();
  }

  private void schedule() {
    if (!Workers.offer(server.workers(), this::run)) {
      if (server.workers().isShutdown()) {
        isCancelled = true;
        run();
      } else {
        channel.eventLoop().schedule(this::schedule, RETRY_MILLIS, TimeUnit.MILLISECONDS);
      }
    }
  }

  private void run() {
    int seen = wakes.get();
    boolean isTurnOver = turn();
    if (isTurnOver) {
      schedule();
    } else if (wakes.addAndGet(-seen) != 0) {
      schedule();
    }
  }

  /** Sends data; returns true if there is more to do and other tasks should run first. */
  private boolean turn() {
    if (isClosed) {
      return false;
    }
    try {
      return pullWhileWritable();
    } catch (RuntimeException | Error failure) {
      failureLog.accept(failure);
      output.truncate();
      finish(false);
      return false;
    }
  }

  private boolean pullWhileWritable() {
    if (wakeUp != null) {
      wakeUp.cancel(false);
      wakeUp = null;
    }
    if (!isOpened && !isCancelled) {
      isOpened = true;
      source.open(this::wake);
    }
    long turnBytes = 0;
    while (true) {
      if (isCancelled || !channel.isActive()) {
        finish(false);
        return false;
      }
      if (!channel.isWritable()) {
        return false;
      }
      if (turnBytes >= TURN_BYTES_MAX) {
        return true;
      }
      StreamSource.Progress progress = source.pull(buffer);
      int pulled = buffer.length();
      if (pulled > 0) {
        turnBytes += pulled;
        sentBytes.addAndGet(pulled);
        output.write(buffer.take());
      }
      switch (progress.kind()) {
        case MORE -> {}
        case WAIT -> {
          if (progress.waitMillisMax() != Long.MAX_VALUE) {
            wakeUp =
                channel
                    .eventLoop()
                    .schedule(this::wake, progress.waitMillisMax(), TimeUnit.MILLISECONDS);
          }
          return false;
        }
        case END -> {
          finish(true);
          return false;
        }
        case CUT -> {
          output.truncate();
          finish(false);
          return false;
        }
      }
    }
  }

  private void finish(boolean isComplete) {
    isClosed = true;
    try {
      source.close();
    } catch (RuntimeException failure) {
      failureLog.accept(failure);
    }
    if (isComplete) {
      output.complete();
    }
    done.accept(this);
  }
}
