package io.defradb.replication.protocol.rpc;

import io.defradb.libp2p.host.Stream;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Sends requests of libp2p protocols in which each side writes one message to a new stream and
 * closes its direction.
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
}
