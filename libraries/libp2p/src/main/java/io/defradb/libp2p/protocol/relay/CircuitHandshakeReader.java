package io.defradb.libp2p.protocol.relay;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.host.StreamReader;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Varint;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Reads the length-prefixed circuit relay handshake message at the start of a libp2p stream, and
 * holds back the data after it for the next reader. That data waits for {@link #pass}. Used on the
 * connection's event loop only.
 */
final class CircuitHandshakeReader implements StreamReader {
  private static final int BYTES_MAX = 4096;

  private final Stream stream;
  private final CompletableFuture<Bytes> message = new CompletableFuture<>();
  private Bytes received = Bytes.EMPTY;
  private @Nullable StreamReader next;
  private @Nullable DefraException failure;
  private boolean hasEnded;

  private CircuitHandshakeReader(Stream stream) {
    this.stream = stream;
  }

  /** Starts reading. The stream is reset if no message arrives within {@code limit}. */
  static CircuitHandshakeReader read(Stream stream, Duration limit) {
    var reader = new CircuitHandshakeReader(stream);
    EventLoop.Timer timer =
        stream
            .connection()
            .loop()
            .schedule(
                limit,
                () -> reader.refuse(ErrorCode.PEER_TIMEOUT, "no message of the relay protocol"));
    var _ = reader.message.whenComplete((bytes, cause) -> timer.cancel());
    stream.read(reader);
    return reader;
  }

  /** Returns the message without its length; it completes on the connection's event loop. */
  CompletionStage<Bytes> message() {
    return message;
  }

  /** Passes everything after the message to another reader. Call it once. */
  void pass(StreamReader reader) {
    next = reader;
    Bytes early = received;
    received = Bytes.EMPTY;
    if (!early.isEmpty()) {
      reader.data(early);
    }
    if (failure != null) {
      reader.failed(failure);
    } else if (hasEnded) {
      reader.end();
    } else {
      stream.resume();
    }
  }

  private void refuse(ErrorCode code, String text) {
    if (message.completeExceptionally(new DefraException(code, text))) {
      stream.reset();
    }
  }

  @Override
  public void data(Bytes bytes) {
    if (next != null) {
      next.data(bytes);
      return;
    }
    byte[] all = new byte[received.length() + bytes.length()];
    System.arraycopy(received.unsafeArray(), 0, all, 0, received.length());
    System.arraycopy(bytes.unsafeArray(), 0, all, received.length(), bytes.length());
    received = Bytes.wrap(all);
    if (!message.isDone()) {
      parse(all);
    }
  }

  private void parse(byte[] all) {
    int from = 0;
    while (from < all.length && all[from] < 0) {
      from++;
    }
    if (from >= Varint.length(BYTES_MAX)) {
      refuse(ErrorCode.PEER_FAULT, "message of the relay protocol too long");
      return;
    }
    if (from == all.length) {
      return;
    }
    long length = Varint.decode(all, 0);
    from++;
    if (length > BYTES_MAX) {
      refuse(ErrorCode.PEER_FAULT, "message of the relay protocol too long");
    } else if (all.length - from >= length) {
      int to = from + (int) length;
      Bytes whole = received.slice(from, to);
      received = received.slice(to, all.length);
      stream.pause(); // until the next reader is set
      message.complete(whole);
    }
  }

  @Override
  public void end() {
    hasEnded = true;
    if (next != null) {
      next.end();
    } else {
      refuse(ErrorCode.PEER_CLOSED, "the peer ended the relay protocol");
    }
  }

  @Override
  public void failed(DefraException cause) {
    failure = cause;
    if (next != null) {
      next.failed(cause);
    } else {
      message.completeExceptionally(cause);
    }
  }
}
