package io.defradb.libp2p.protocol.dcutr;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Runs the CONNECT and SYNC exchange of libp2p's DCUtR protocol on a stream, so that two peers dial
 * each other simultaneously for NAT hole punching. The initiator sends its addresses, the responder
 * its own, then the initiator gives the start signal and waits for the time that the signal takes.
 * Used on the connection's event loop only.
 */
final class PunchStream extends MessageReader {
  private static final Duration LIMIT = Duration.ofSeconds(15);

  private final Stream stream;
  private final List<Multiaddr> own;
  private final boolean isInitiator;
  private final CompletableFuture<List<Multiaddr>> start = new CompletableFuture<>();
  private long sentNanos;
  private boolean isStarting;
  private @Nullable List<Multiaddr> remote;

  private PunchStream(Stream stream, List<Multiaddr> own, boolean isInitiator) {
    super(stream, PunchMessage.BYTES_MAX);
    this.stream = stream;
    this.own = own;
    this.isInitiator = isInitiator;
  }

  /**
   * Performs the exchange. The stage completes at the moment at which the returned addresses of the
   * peer must be dialled.
   */
  static CompletionStage<List<Multiaddr>> run(
      Stream stream, List<Multiaddr> own, boolean isInitiator) {
    var exchange = new PunchStream(stream, own, isInitiator);
    EventLoop loop = stream.connection().loop();
    loop.run(exchange::begin);
    return exchange.start;
  }

  private void begin() {
    EventLoop.Timer timer =
        loop()
            .schedule(
                LIMIT,
                () -> {
                  stream.reset();
                  failed(
                      new DefraException(
                          ErrorCode.PEER_TIMEOUT, "the peer did not prepare a direct connection"));
                });
    var _ = start.whenComplete((addresses, failure) -> timer.cancel());
    stream.read(this);
    if (isInitiator) {
      sentNanos = loop().nanoTime();
      send(PunchMessage.connect(own));
    }
  }

  private EventLoop loop() {
    return stream.connection().loop();
  }

  private void send(PunchMessage message) {
    stream.write(MessageReader.frame(message.encode()));
  }

  @Override
  protected void message(Bytes message) {
    if (start.isDone() || isStarting) {
      return;
    }
    List<Multiaddr> known = remote;
    if (isInitiator) {
      List<Multiaddr> addresses =
          PunchMessage.decode(message, PunchMessage.Type.CONNECT).addresses();
      Duration roundTrip = Duration.ofNanos(loop().nanoTime() - sentNanos);
      isStarting = true;
      send(PunchMessage.SYNC);
      stream.closeWrite();
      loop().schedule(roundTrip.dividedBy(2), () -> start.complete(addresses));
    } else if (known == null) {
      remote = PunchMessage.decode(message, PunchMessage.Type.CONNECT).addresses();
      send(PunchMessage.connect(own));
    } else {
      PunchMessage.decode(message, PunchMessage.Type.SYNC);
      stream.closeWrite();
      start.complete(known);
    }
  }

  @Override
  public void end() {
    if (!isStarting) {
      failed(new DefraException(ErrorCode.PEER_CLOSED, "the peer ended the stream"));
    }
  }

  @Override
  public void failed(DefraException failure) {
    start.completeExceptionally(failure);
  }
}
