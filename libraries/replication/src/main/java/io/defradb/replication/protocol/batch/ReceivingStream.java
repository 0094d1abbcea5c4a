package io.defradb.replication.protocol.batch;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.protocol.compact.Packet;
import io.defradb.replication.protocol.compact.SymbolTable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads the batches of one stream, passes them to the {@link BatchQueue}, and writes the responses
 * in the order of the batches. Used on the connection's event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures end the stream
final class ReceivingStream extends MessageReader {
  /** Well below the timeouts of senders. */
  private static final Duration WAITING_PAUSE = Duration.ofSeconds(3);

  /**
   * The pauses for which one slow merge extends the timeout. Sending it again would only add load.
   */
  private static final int STALLED_PAUSES_MAX = 10;

  private final Stream stream;
  private final BatchQueue queue;
  private final BatchQueue.Source source;
  private final Runnable onEnd;
  private final SymbolTable symbols = new SymbolTable();
  private final Queue<CompletableFuture<Bytes>> unanswered = new ArrayDeque<>();
  private EventLoop.@Nullable Timer timer;
  private boolean isOver;
  private int stalledPauses;

  ReceivingStream(Stream stream, BatchQueue queue, Runnable onEnd) {
    super(stream, BatchServer.DESCRIPTOR.limits().requestBytesMax());
    this.stream = stream;
    this.queue = queue;
    this.source = queue.open(stream.remotePeer(), stream.connection().loop());
    this.onEnd = onEnd;
  }

  @Override
  protected void message(Bytes message) {
    if (isOver) {
      return;
    }
    CompletableFuture<Bytes> response;
    try {
      if (unanswered.size() >= BatchMessages.OPEN_MAX) {
        throw new DefraException(ErrorCode.PEER_FAULT, "too many unanswered batches");
      }
      Packet packet = Packet.read(BatchServer.DESCRIPTOR.decode(message), symbols);
      response = queue.add(source, packet, message.length());
    } catch (DefraException malformed) {
      close();
      return;
    }
    unanswered.add(response);
    response.whenComplete((done, failure) -> stream.execute(this::respond));
    if (timer == null) {
      awaitPause();
    }
  }

  private void respond() {
    while (!isOver && !unanswered.isEmpty() && unanswered.element().isDone()) {
      CompletableFuture<Bytes> response = unanswered.remove();
      if (response.isCompletedExceptionally()) {
        close();
      } else {
        write(response.join());
      }
    }
  }

  private void awaitPause() {
    long finished = queue.countFinished();
    Object oldest = unanswered.peek();
    timer = stream.connection().loop().schedule(WAITING_PAUSE, () -> reportWait(finished, oldest));
  }

  /** Extends the sender's timeout, unless this node has finished no batch for a long time. */
  private void reportWait(long finishedBefore, @Nullable Object oldestBefore) {
    timer = null;
    stalledPauses = queue.countFinished() > finishedBefore ? 0 : stalledPauses + 1;
    if (!isOver && !unanswered.isEmpty()) {
      if (unanswered.element().equals(oldestBefore) && stalledPauses <= STALLED_PAUSES_MAX) {
        write(BatchMessages.encode(BatchMessages.Response.WAITING));
      }
      awaitPause();
    }
  }

  private void write(Bytes message) {
    stream
        .write(frame(message))
        .exceptionally(failure -> {
          stream.execute(this::close);
          return null;
        });
  }

  @Override
  public void end() {
    close();
  }

  @Override
  public void failed(DefraException failure) {
    close();
  }

  /** Resets the stream. Its waiting batches are dropped; the sender repeats them. */
  void close() {
    if (!isOver) {
      isOver = true;
      stream.reset();
      queue.drop(source);
      onEnd.run();
    }
  }
}
