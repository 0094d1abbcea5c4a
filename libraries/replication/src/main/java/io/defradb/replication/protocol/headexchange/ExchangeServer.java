package io.defradb.replication.protocol.headexchange;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.CheckReport;
import io.defradb.replication.gate.Check;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.gate.check.CheckReader;
import io.defradb.replication.gate.check.CheckedSet;
import io.defradb.replication.gate.digest.HeadSet;
import io.defradb.replication.gate.reader.VisibleHeads;
import io.defradb.replication.protocol.headexchange.CompareResponse.RangeResult;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Serves the head exchange, with its checks. Thread-safe and non-blocking.
 *
 * @param delegated runs the check that a peer requests, if that peer may request it
 */
public record ExchangeServer(
    ExchangeProtocol exchange,
    CheckReader checks,
    BiFunction<PeerId, ExchangeRequest.Delegate, CompletionStage<CheckReport>> delegated)
    implements ProtocolServer.OfRequests<PeerAccess, ExchangeRequest> {

  @Override
  public Protocol<PeerAccess, ExchangeRequest> protocol() {
    return new Protocol<>(
        Protocol.Transport.MESSAGE,
        List.of(ExchangeProtocol.CHECK_ID, ExchangeProtocol.ID),
        new Protocol.Limits(ExchangeRequest.BYTES_MAX, 64, 2),
        ExchangeRequest::decode,
        Check.VIEW);
  }

  @Override
  public CompletionStage<Bytes> respond(PeerAccess caller, ExchangeRequest request) {
    return switch (request) {
      case ExchangeRequest.Offer offer ->
          exchange.offers().apply(caller.peer(), offer).thenApply(ExchangeRequest.Offer::response);
      case ExchangeRequest.Inquire(String collectionId, var inquiry) ->
          checks
              .respond(caller, collectionId, inquiry)
              .thenApply(CheckCodec::encode)
              .exceptionally(CheckCodec::encodeFailure);
      case ExchangeRequest.Delegate delegate ->
          delegated
              .apply(caller.peer(), delegate)
              .thenApply(CheckCodec::encode)
              .exceptionally(CheckCodec::encodeFailure);
      case ExchangeRequest.Compare compare ->
          ExchangeProtocol.unlessUnknown(compare(caller, compare), List.<RangeResult>of())
              .thenApply(results -> new CompareResponse(results).encode());
    };
  }

  private CompletionStage<List<RangeResult>> compare(
      PeerAccess caller, ExchangeRequest.Compare request) {
    Function<HeadSet, List<RangeResult>> task =
        own -> RangeResponder.respond(request.ranges(), own);
    CheckedSet set = request.set();
    return set == null
        ? exchange.heads().read(caller, request.collectionId(), VisibleHeads.Use.PULL, task)
        : checks.read(caller, request.collectionId(), set, task);
  }
}
