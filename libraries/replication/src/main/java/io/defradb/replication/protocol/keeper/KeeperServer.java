package io.defradb.replication.protocol.keeper;

import io.defradb.db.log.ByteSink;
import io.defradb.db.retention.keeper.Confirmation;
import io.defradb.error.DefraException;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.gate.Check;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.gate.reader.KeeperReader;
import io.defradb.replication.gate.reader.WrittenDocuments;
import io.defradb.replication.protocol.headexchange.DocumentFetcher;
import io.defradb.replication.protocol.keeper.KeeperRequest.ConfirmResponse;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Serves the keeper protocol. Thread-safe and non-blocking.
 *
 * @param fetcher fetches documents whatever their age
 * @param onNotice receives each peer that announces a removal
 */
public record KeeperServer(KeeperReader reader, DocumentFetcher fetcher, Consumer<PeerId> onNotice)
    implements ProtocolServer.OfRequests<PeerAccess, KeeperRequest> {
  @Override
  public Protocol<PeerAccess, KeeperRequest> protocol() {
    var limits = new Protocol.Limits(KeeperRequest.BYTES_MAX, 256, 8);
    return Protocol.message(KeeperRequest.PROTOCOL, limits, KeeperRequest::decode, Check.VIEW);
  }

  @Override
  public CompletionStage<Bytes> respond(PeerAccess caller, KeeperRequest request) {
    return read(caller, request)
        .exceptionallyCompose(failure ->
            failure.getCause() instanceof DefraException known
                ? CompletableFuture.completedFuture(new ByteSink().text(known.text()))
                : CompletableFuture.failedFuture(failure))
        .thenApply(out -> Bytes.wrap(out.toBytes()));
  }

  private CompletionStage<ByteSink> read(PeerAccess caller, KeeperRequest request) {
    return switch (request) {
      case KeeperRequest.Confirm confirm ->
          reader
              .confirm(caller, confirm.request(), confirm.position())
              .thenCompose(result -> fetchLost(caller.peer(), confirm, result));
      case KeeperRequest.Notice _ -> {
        onNotice.accept(caller.peer());
        yield CompletableFuture.completedFuture(new ByteSink().text(""));
      }
      case KeeperRequest.Listing(String collectionId, String filter, var from, var docIds) ->
          caller
              .catchingUp()
              .read(view -> WrittenDocuments.read(view, collectionId, filter, from, docIds))
              .thenApply(page -> page.write(new ByteSink().text("")));
      case KeeperRequest.Summary(String collectionId, var summary) ->
          reader
              .summary(caller, collectionId, summary)
              .thenApply(found -> found.write(new ByteSink().text("")));
      case KeeperRequest.Below(String collectionId, var docId, var heads, var blocks) ->
          reader
              .heights(caller, collectionId, docId, heads, blocks)
              .thenApply(KeeperServer::response);
      case KeeperRequest.Ages ages -> ages(caller, ages).thenApply(KeeperServer::response);
    };
  }

  private static ByteSink response(List<Long> numbers) {
    var out = new ByteSink().text("").varint(numbers.size());
    numbers.forEach(out::varint);
    return out;
  }

  private CompletionStage<List<Long>> ages(PeerAccess caller, KeeperRequest.Ages request) {
    return reader.ages(caller, request.collectionId(), request.commits());
  }

  /** Fetches the missing documents that the peer offers, and then returns the response. */
  private CompletionStage<ByteSink> fetchLost(
      PeerId peer, KeeperRequest.Confirm confirm, KeeperReader.Confirmed result) {
    var out = new ByteSink().text("");
    new ConfirmResponse(result.confirmation(), result.isRestored(), result.position()).write(out);
    List<Confirmation.Verdict> verdicts = result.confirmation().verdicts();
    List<DocumentHeads> lost =
        confirm.offered().stream()
            .filter(
                i -> i < verdicts.size() && verdicts.get(i).equals(Confirmation.Verdict.MISSING))
            .mapToObj(confirm.request().claims()::get)
            .map(claim -> DocumentHeads.of(claim.docId(), claim.heads()))
            .toList();
    CollectionVersion collection = result.received();
    return collection == null || lost.isEmpty()
        ? CompletableFuture.completedFuture(out)
        : fetcher.fetch(peer, collection, lost).handle((fetched, failure) -> out);
  }
}
