package io.defradb.replication.protocol.headexchange;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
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
  private final PeerAccess peer;
  private final String collectionId;
  private final VisibleHeads.Use use;
  private final RangeComparison comparison;
  private final Function<List<HeadDifference>, CompletionStage<Boolean>> receiver;
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private int requests;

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
    this.protocol = protocol;
    this.peer = peer;
    this.collectionId = collectionId;
    this.use = use;
    this.comparison = new RangeComparison(selection, use == VisibleHeads.Use.PUSH);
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
    var unused =
        read(own -> comparison.next(own, protocol.fitted(peer.peer(), RangeComparison.RANGES_MAX)))
            .thenCompose(this::compare)
            .thenCompose(receiver)
            .whenComplete(
                (isWanted, failure) -> {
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
    return protocol
        .request(peer.peer(), new ExchangeRequest.Compare(collectionId, ranges), RESPONSE_LIMIT)
        .thenApply(message -> CompareResponse.decode(message).results())
        .thenCompose(
            results -> {
              if (results.isEmpty()) {
                throw new DefraException(
                    ErrorCode.COLLECTION_NOT_FOUND,
                    "the peer does not have the collection",
                    "CollectionID",
                    collectionId);
              }
              return read(own -> comparison.accept(ranges, results, own));
            });
  }

  private <T> CompletionStage<T> read(Function<HeadSet, T> task) {
    return protocol.heads().read(peer, collectionId, use, task);
  }
}
