package io.defradb.libp2p.protocol.autonat;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Reads and decodes one length-prefixed AutoNAT message from a libp2p stream, with a timeout.
 *
 * @param <T> the decoded message
 */
final class SingleMessageReader<T> extends MessageReader {
  private static final int BYTES_MAX = 8192;

  private final Function<Bytes, T> decoder;
  private final CompletableFuture<T> message = new CompletableFuture<>();

  private SingleMessageReader(Stream stream, Function<Bytes, T> decoder) {
    super(stream, BYTES_MAX);
    this.decoder = decoder;
  }

  /** Reads the message. Fails and resets the stream after {@code limit}. */
  static <T> CompletionStage<T> read(Stream stream, Duration limit, Function<Bytes, T> decoder) {
    var reader = new SingleMessageReader<>(stream, decoder);
    EventLoop.Timer timer =
        stream
            .connection()
            .loop()
            .schedule(
                limit,
                () -> {
                  stream.reset();
                  reader.failed(
                      new DefraException(ErrorCode.PEER_TIMEOUT, "no AutoNAT message in time"));
                });
    var _ = reader.message.whenComplete((done, failure) -> timer.cancel());
    stream.read(reader);
    return reader.message;
  }

  @Override
  protected void message(Bytes bytes) {
    try {
      message.complete(decoder.apply(bytes));
    } catch (DefraException malformed) {
      message.completeExceptionally(malformed);
    }
  }

  @Override
  public void end() {
    failed(new DefraException(ErrorCode.PEER_CLOSED, "the peer ended the stream"));
  }

  @Override
  public void failed(DefraException failure) {
    message.completeExceptionally(failure);
  }
}
