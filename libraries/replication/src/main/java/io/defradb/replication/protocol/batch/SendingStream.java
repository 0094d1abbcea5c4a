package io.defradb.replication.protocol.batch;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.ProgressTimeout;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.protocol.compact.Packet;
import io.defradb.replication.protocol.compact.SymbolTable;
import io.defradb.replication.protocol.push.Receipt;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Writes batches to a stream without waiting for the responses, which arrive in the same order. Any
 * failure ends the stream and all its batches. Used on the connection's event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write ends the stream
final class SendingStream extends MessageReader {
  private final Stream stream;
  private final EventLoop loop;
  private final Runnable onEnd;
  private final SymbolTable symbols = new SymbolTable();
  private final Queue<Batch> unwritten = new ArrayDeque<>();
  private final Queue<Batch> unanswered = new ArrayDeque<>();
  private boolean isWriting;
  private long heardNanos;
  private EventLoop.@Nullable Timer timeout;
  private @Nullable Throwable failure;

  /**
   * A batch to send.
   *
   * @param limit time without progress after which the peer counts as unresponsive
   */
  record Batch(
      Packet packet, int commits, Duration limit, CompletableFuture<List<Receipt>> result) {}

  SendingStream(Stream stream, Runnable onEnd) {
    super(stream, BatchMessages.BYTES_MAX);
    this.stream = stream;
    this.loop = stream.connection().loop();
    this.onEnd = onEnd;
  }

  /** Queues a batch. Thread-safe. */
  void send(Batch batch) {
    stream.execute(() -> {
      if (failure == null) {
        unwritten.add(batch);
        writeNext();
      } else {
        batch.result.completeExceptionally(failure);
      }
    });
  }

  private void writeNext() {
    if (isWriting || unwritten.isEmpty() || unanswered.size() >= BatchMessages.OPEN_MAX) {
      return;
    }
    Batch batch = unwritten.remove();
    unanswered.add(batch);
    if (unanswered.size() == 1) {
      restartTimeout();
    }
    var out = new ByteSink();
    batch.packet.write(out, symbols);
    isWriting = true;
    stream
        .write(frame(Bytes.wrap(out.toBytes())))
        .whenComplete((done, thrown) -> stream.execute(() -> written(thrown)));
  }

  private void written(@Nullable Throwable thrown) {
    isWriting = false;
    if (thrown == null) {
      writeNext();
    } else {
      fail(thrown);
    }
  }

  private void restartTimeout() {
    if (timeout != null) {
      timeout.cancel();
    }
    heardNanos = loop.nanoTime();
    Batch oldest = unanswered.peek();
    timeout =
        oldest == null
            ? null
            : ProgressTimeout.start(loop, oldest.limit, this::sinceProgress, this::timeOut);
  }

  private Optional<Duration> sinceProgress() {
    Duration sinceHeard = Duration.ofNanos(loop.nanoTime() - heardNanos);
    return Optional.of(Collections.min(List.of(sinceHeard, stream.connection().sinceProgress())));
  }

  private void timeOut() {
    fail(
        new DefraException(
            ErrorCode.PEER_TIMEOUT,
            "the peer did not respond in time",
            "Peer",
            stream.remotePeer()));
  }

  @Override
  protected void message(Bytes message) {
    try {
      var in = new ByteSource(message.unsafeArray());
      BatchMessages.Response kind = in.oneOf(BatchMessages.Response.values());
      if (kind == BatchMessages.Response.WAITING) {
        heardNanos = loop.nanoTime();
        return;
      }
      Batch batch = unanswered.element();
      if (kind == BatchMessages.Response.BUSY) {
        batch.result.completeExceptionally(
            new DefraException(ErrorCode.BUSY, "the peer is receiving too many commits"));
      } else {
        batch.result.complete(BatchMessages.receipts(in, batch.commits));
      }
      unanswered.remove();
    } catch (RuntimeException malformed) {
      fail(new DefraException(ErrorCode.PEER_FAULT, "malformed response to a batch"));
    }
    restartTimeout();
    writeNext();
  }

  @Override
  public void end() {
    fail(new DefraException(ErrorCode.PEER_CLOSED, "the peer closed the stream of batches"));
  }

  @Override
  public void failed(DefraException cause) {
    fail(cause);
  }

  private void fail(Throwable cause) {
    if (failure == null) {
      failure = cause;
      onEnd.run();
      stream.reset();
      List<Batch> open = new ArrayList<>(unanswered);
      open.addAll(unwritten);
      unanswered.clear();
      unwritten.clear();
      restartTimeout();
      open.forEach(batch -> batch.result.completeExceptionally(cause));
    }
  }
}
