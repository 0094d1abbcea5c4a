package io.defradb.replication.protocol.headexchange;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.gate.digest.HeadSet;
import io.defradb.replication.gate.reader.VisibleHeads;
import io.defradb.replication.protocol.headexchange.ExchangeRequest.RangeFingerprint;
import io.defradb.replication.protocol.headexchange.RangeComparison.HeadDifference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Compares one collection with a peer's replica by exchanging hashes of document ID ranges, and
 * reports the documents that differ.
 */
public final class CollectionComparison {
  private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(60);

  /** Enough for all documents of a collection of 100 million to differ. */
  private static final int REQUESTS_MAX = 500_000;

  private final ExchangeProtocol protocol;
  private final PeerId peer;
  private final Function<List<RangeFingerprint>, ExchangeRequest> newRequest;
  private final Duration responseLimit;
  private final OwnHeads heads;
  private final RangeComparison comparison;
  private final Function<List<HeadDifference>, CompletionStage<Boolean>> receiver;
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private int requests;

  /** Gives access to this node's side of a comparison. */
  public interface OwnHeads {
    /** Runs a task with the heads, as one transaction sees them. */
    <T> CompletionStage<T> read(Function<HeadSet, T> task);
  }

  /**
   * Creates a comparison.
   *
   * @param selection the documents to compare
   * @param use {@code PUSH} to report also the documents that only this node has
   * @param receiver handles the differences found by one request, and returns whether to continue
   */
  public CollectionComparison(
      ExchangeProtocol protocol,
      PeerAccess peer,
      String collectionId,
      DocumentSubset selection,
      VisibleHeads.Use use,
      Function<List<HeadDifference>, CompletionStage<Boolean>> receiver) {
    this(
        protocol,
        peer.peer(),
        ranges -> new ExchangeRequest.Compare(collectionId, ranges),
        RESPONSE_LIMIT,
        new OwnHeads() {
          @Override
          public <T> CompletionStage<T> read(Function<HeadSet, T> task) {
            return protocol.heads().read(peer, collectionId, use, task);
          }
        },
        new RangeComparison(selection, use == VisibleHeads.Use.PUSH),
        receiver);
  }

  CollectionComparison(
      ExchangeProtocol protocol,
      PeerId peer,
      Function<List<RangeFingerprint>, ExchangeRequest> newRequest,
      Duration responseLimit,
      OwnHeads heads,
      RangeComparison comparison,
      Function<List<HeadDifference>, CompletionStage<Boolean>> receiver) {
    this.protocol = protocol;
    this.peer = peer;
    this.newRequest = newRequest;
    this.responseLimit = responseLimit;
    this.heads = heads;
    this.comparison = comparison;
    this.receiver = receiver;
  }

  /**
   * Runs the comparison. Fails with COLLECTION_NOT_FOUND if a node lacks the collection, with
   * PEER_FAULT, or with the errors of streams.
   */
  public CompletionStage<Void> run() {
    next();
    return done;
  }

  private void next() {
    var _ =
        heads
            .read(own -> comparison.next(own, protocol.fitted(peer, RangeComparison.RANGES_MAX)))
            .thenCompose(this::compare)
            .thenCompose(receiver)
            .whenComplete((isWanted, failure) -> {
              requests++;
              if (failure != null) {
                done.completeExceptionally(failure);
              } else if (!isWanted || comparison.isDone() || requests >= REQUESTS_MAX) {
                done.complete(null);
              } else {
                next();
              }
            });
  }

  private CompletionStage<List<HeadDifference>> compare(List<RangeFingerprint> ranges) {
    ExchangeRequest request = newRequest.apply(ranges);
    return protocol
        .request(peer, request, responseLimit)
        .thenApply(message -> CompareResponse.decode(message).results())
        .thenCompose(results -> {
          if (results.isEmpty()) {
            throw new DefraException(
                ErrorCode.COLLECTION_NOT_FOUND,
                "the peer does not have the collection",
                "CollectionID",
                request.collectionId());
          }
          return heads.read(own -> comparison.accept(ranges, results, own));
        });
  }
}
