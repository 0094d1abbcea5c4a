package io.defradb.replication.rpc;

import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Sends and serves requests of libp2p protocols in which each side writes one message to a new
 * stream and closes its direction.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write fails the stream's reader, too
public final class SingleMessages {
  private SingleMessages() {}

  /**
   * Sends a request and returns the response. Fails with the errors of streams, and with
   * PEER_TIMEOUT after {@code timeout} without progress on the connection.
   */
  public static CompletionStage<Bytes> request(
      Stream stream, Bytes request, int responseBytesMax, Duration timeout) {
    stream.write(request);
    stream.closeWrite();
    return stream.readToEnd(responseBytesMax, timeout);
  }

  /**
   * Responds to a request. Resets the stream if the peer has too many requests, or after a failure.
   */
  public static void serve(
      Stream stream,
      FairShareLimiter<PeerId> limiter,
      int requestBytesMax,
      Duration timeout,
      Function<Bytes, CompletionStage<Bytes>> responder) {
    PeerId peer = stream.remotePeer();
    if (!limiter.tryAcquire(peer)) {
      stream.reset();
      return;
    }
    stream
        .readToEnd(requestBytesMax, timeout)
        .thenCompose(responder)
        .whenComplete(
            (response, failure) -> {
              limiter.release(peer);
              if (failure == null) {
                stream.write(response);
                stream.closeWrite();
              } else {
                stream.reset();
              }
            });
  }
}
