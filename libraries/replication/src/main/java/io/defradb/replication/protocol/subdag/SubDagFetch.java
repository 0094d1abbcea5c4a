package io.defradb.replication.protocol.subdag;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.ProgressTimeout;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Requests a sub-DAG (the missing part of a commit history) from a peer on one libp2p stream, and
 * receives its blocks. Only missing blocks restart the timeout, which waits for a slow link and is
 * suspended while the sink processes blocks. Used on the connection's event loop only.
 */
final class SubDagFetch extends MessageReader {
  private static final Duration USELESS_MAX = Duration.ofSeconds(10);

  private final Stream stream;
  private final EventLoop loop;
  private final SubDags.Sink sink;
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private EventLoop.@Nullable Timer timer;

  /** Remaining time until a missing block must arrive, counted from {@code awaitedAt}. */
  private Duration left = USELESS_MAX;

  private long awaitedAt;

  SubDagFetch(Stream stream, SubDags.Sink sink) {
    super(stream, BlockFrames.MESSAGE_BYTES_MAX);
    this.stream = stream;
    this.loop = stream.connection().loop();
    this.sink = sink;
  }

  CompletionStage<Void> start(SubDagRequest request) {
    loop.run(() -> {
      await();
      stream.read(this);
      stream.write(frame(request.encode()));
      stream.closeWrite();
    });
    return done;
  }

  private void await() {
    awaitedAt = loop.nanoTime();
    timer =
        ProgressTimeout.start(
            loop,
            left,
            this::sinceProgress,
            () -> finish(new DefraException(ErrorCode.PEER_TIMEOUT, "no missing blocks in time")));
  }

  /** Lets other traffic extend the timeout only until the peer has sent a useless message. */
  private Optional<Duration> sinceProgress() {
    return left.equals(USELESS_MAX)
        ? Optional.of(stream.connection().sinceProgress())
        : Optional.empty();
  }

  private void stopWaiting() {
    if (timer != null) {
      timer.cancel();
      timer = null;
      left = left.minusNanos(loop.nanoTime() - awaitedAt);
    }
  }

  @Override
  protected void message(Bytes message) {
    stopWaiting();
    stream.pause();
    sink.take(new BlockFrames(stream.protocol()).decode(message))
        .whenComplete((isAccepted, failure) -> loop.run(() -> taken(isAccepted, failure)));
  }

  private void taken(@Nullable Boolean isAccepted, @Nullable Throwable failure) {
    if (failure != null) {
      finish(failure);
    } else if (!done.isDone()) {
      stopWaiting(); // the next message may follow immediately
      left = Boolean.TRUE.equals(isAccepted) ? USELESS_MAX : left;
      await();
      stream.resume();
    }
  }

  @Override
  public void end() {
    finish(isInsideMessage() ? SubDags.fault("truncated response") : null);
  }

  @Override
  public void failed(DefraException failure) {
    finish(failure);
  }

  private void finish(@Nullable Throwable failure) {
    stopWaiting();
    if (failure == null) {
      done.complete(null);
    } else {
      stream.reset();
      done.completeExceptionally(failure);
    }
  }
}
