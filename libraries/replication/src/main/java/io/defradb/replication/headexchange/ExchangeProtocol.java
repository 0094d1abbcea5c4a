package io.defradb.replication.headexchange;

import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.rpc.SingleMessages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Sends and serves the requests of the head exchange, the libp2p protocol by which two peers find
 * the documents that differ between them. Each request has its own stream: both sides write one
 * message and close their direction. Thread-safe and non-blocking.
 */
final class ExchangeProtocol {
  private static final int RESPONSES_MAX = 64;
  private static final int FAIR_RESPONSES = 2;

  /** The largest usual messages have 200 KiB, and relays forward 128 KiB per connection. */
  private static final int LIMITED_DIVISOR = 8;

  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(30);

  private final Host host;
  private final BiFunction<PeerId, ExchangeRequest, CompletionStage<Bytes>> responder;
  private final FairShareLimiter<PeerId> limiter =
      new FairShareLimiter<>(RESPONSES_MAX, FAIR_RESPONSES);

  /** Registers the protocol with the host. {@code responder} creates the responses. */
  ExchangeProtocol(
      Host host, BiFunction<PeerId, ExchangeRequest, CompletionStage<Bytes>> responder) {
    this.host = host;
    this.responder = responder;
    host.handle(List.of(HeadExchange.PROTOCOL), this::serve);
  }

  /**
   * Sends a request and returns the response. Fails with the errors of streams, and with
   * PEER_TIMEOUT after {@code limit} without progress on the connection.
   */
  CompletionStage<Bytes> request(PeerId peer, ExchangeRequest request, Duration limit) {
    return host.open(peer, List.of(HeadExchange.PROTOCOL))
        .thenCompose(
            stream ->
                SingleMessages.request(stream, request.encode(), CompareResponse.BYTES_MAX, limit));
  }

  /** Reduces the number of items in a request, so that its messages pass a relay's limit. */
  int fitted(PeerId peer, int itemsMax) {
    return host.isLimited(peer) ? itemsMax / LIMITED_DIVISOR : itemsMax;
  }

  private void serve(Stream stream) {
    SingleMessages.serve(
        stream,
        limiter,
        ExchangeRequest.BYTES_MAX,
        REQUEST_LIMIT,
        message -> responder.apply(stream.remotePeer(), ExchangeRequest.decode(message)));
  }
}
