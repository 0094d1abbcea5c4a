package io.defradb.replication.protocol.headexchange;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.CheckReport;
import io.defradb.replication.gate.check.CheckedSet;
import io.defradb.replication.gate.check.Inquiry;
import io.defradb.replication.gate.digest.ChainHeads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Sends the requests of a check. Its stages fail with PROTOCOL_NOT_SPOKEN if the peer has no
 * checks, with COLLECTION_NOT_FOUND, with PEER_FAULT, or with the errors of streams. Thread-safe
 * and non-blocking.
 */
public record CheckClient(ExchangeProtocol protocol) {
  private static final Duration INQUIRY_LIMIT = Duration.ofSeconds(60);

  /** The time for a peer to read a large collection, or to fetch long histories. */
  private static final Duration WORK_LIMIT = Duration.ofMinutes(15);

  /** Allows for the work of both nodes of a check. */
  private static final Duration DELEGATION_LIMIT = Duration.ofMinutes(30);

  /** Returns the number of documents that one inquiry or offer to a peer may name. */
  public int documentsMax(PeerId peer) {
    return protocol.fitted(peer, Inquiry.DOCUMENTS_MAX);
  }

  /**
   * Compares this node's heads with some of a peer's.
   *
   * @param own runs a task with this node's heads
   * @param receiver handles the documents that may differ, and returns whether to continue
   */
  public CompletionStage<Void> compare(
      PeerId peer,
      String collectionId,
      CheckedSet theirs,
      CollectionComparison.OwnHeads own,
      DocumentSubset subset,
      Function<List<RangeComparison.HeadDifference>, CompletionStage<Boolean>> receiver) {
    return new CollectionComparison(
            protocol,
            peer,
            ranges -> new ExchangeRequest.Compare(collectionId, ranges, theirs),
            WORK_LIMIT,
            own,
            new RangeComparison(subset, true),
            receiver)
        .run();
  }

  /** Asks a peer what it holds of some documents. */
  public CompletionStage<Inquiry.Response> inquire(
      PeerId peer, String collectionId, Inquiry inquiry) {
    return protocol
        .request(peer, new ExchangeRequest.Inquire(collectionId, inquiry), INQUIRY_LIMIT)
        .thenApply(message -> {
          Inquiry.Response response = CheckCodec.decodeStates(message);
          if (response.states().size() != inquiry.documents().size()) {
            throw new DefraException(ErrorCode.PEER_FAULT, "wrong number of documents");
          }
          return response;
        });
  }

  /** Offers heads to a peer, and completes when it has tried to fetch them. */
  public CompletionStage<?> offer(PeerId peer, String collectionId, List<ChainHeads> chains) {
    return protocol.request(peer, new ExchangeRequest.Offer(collectionId, chains), WORK_LIMIT);
  }

  /**
   * Has a member of the fleet run a check. {@code via} is that member, or a hub that reaches it.
   */
  public CompletionStage<CheckReport> delegate(PeerId via, ExchangeRequest.Delegate request) {
    return protocol.request(via, request, DELEGATION_LIMIT).thenApply(CheckCodec::decodeReport);
  }
}
