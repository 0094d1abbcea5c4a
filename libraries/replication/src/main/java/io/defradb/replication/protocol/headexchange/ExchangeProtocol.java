package io.defradb.replication.protocol.headexchange;

import io.defradb.error.Causes;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.reader.VisibleHeads;
import io.defradb.replication.protocol.rpc.SingleMessages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Sends the requests of the head exchange, the libp2p protocol by which two peers find the
 * documents that differ between them. Each request has its own stream: both sides write one message
 * and close their direction. Thread-safe and non-blocking.
 *
 * @param offers fetches offered documents, and counts those that change
 */
public record ExchangeProtocol(
    Host host,
    VisibleHeads heads,
    BiFunction<PeerId, ExchangeRequest.Offer, CompletionStage<Integer>> offers) {

  /** The version by which nodes send all requests but those of a check. */
  public static final String ID = "/defradb-jvm/head-exchange/1.0.0";

  /** The version that also has the requests of a check. */
  public static final String CHECK_ID = "/defradb-jvm/head-exchange/1.1.0";

  /** The largest usual messages have 200 KiB, and relays forward 128 KiB per connection. */
  private static final int LIMITED_DIVISOR = 8;

  /**
   * Sends a request and returns the response. Fails with the errors of streams, and with
   * PEER_TIMEOUT after {@code limit} without progress on the connection.
   */
  public CompletionStage<Bytes> request(PeerId peer, ExchangeRequest request, Duration limit) {
    return host.open(peer, List.of(request.isOfCheck() ? CHECK_ID : ID))
        .thenCompose(stream ->
            SingleMessages.request(stream, request.encode(), CompareResponse.BYTES_MAX, limit));
  }

  /** Reduces the number of items in a request, so that its messages pass a relay's limit. */
  public int fitted(PeerId peer, int itemsMax) {
    return host.isLimited(peer) ? itemsMax / LIMITED_DIVISOR : itemsMax;
  }

  /** Returns the result of a comparison, or {@code otherwise} if a node lacks the collection. */
  public static <T> CompletionStage<T> unlessUnknown(CompletionStage<T> comparison, T otherwise) {
    return comparison.exceptionallyCompose(failure ->
        Causes.hasCode(failure, ErrorCode.COLLECTION_NOT_FOUND)
            ? CompletableFuture.completedFuture(otherwise)
            : CompletableFuture.failedFuture(failure));
  }
}
