package io.defradb.replication.job.antientropy;

import io.defradb.db.Database;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.job.antientropy.MissingDocuments.FetchCount;
import io.defradb.replication.protocol.headexchange.DocumentSubset;
import io.defradb.replication.protocol.headexchange.ExchangeProtocol;
import io.defradb.replication.protocol.headexchange.ExchangeRequest;
import io.defradb.replication.protocol.headexchange.RangeComparison.HeadDifference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Resolves the differences that set reconciliation with a peer found in one collection: fetches the
 * commits that this node lacks, and offers those that the peer lacks. Only subscribed documents are
 * fetched. Documents are offered only if a replicator pushes the collection to that peer.
 */
final class Transfer {
  /** Time for the peer to fetch the offered documents, which can have long histories. */
  private static final Duration OFFER_LIMIT = Duration.ofMinutes(10);

  /** Number of heads after which an offer is sent. */
  private static final int HEADS_MAX = 2048;

  private final MissingDocuments missing;
  private final ExchangeProtocol protocol;
  private final Database database;
  private final PeerId peer;
  private final ExchangedCollection collection;
  private int differences;
  private FetchCount count = FetchCount.NONE;

  /** The documents that other peers were sending when this one offered them. */
  private CompletionStage<FetchCount> later = CompletableFuture.completedFuture(FetchCount.NONE);

  Transfer(
      MissingDocuments missing,
      ExchangeProtocol protocol,
      Database database,
      PeerId peer,
      ExchangedCollection collection) {
    this.missing = missing;
    this.protocol = protocol;
    this.database = database;
    this.peer = peer;
    this.collection = collection;
  }

  /** Transfers the documents and returns true, so that the comparison continues. */
  CompletionStage<Boolean> take(List<HeadDifference> found) {
    differences += found.size();
    List<ChainHeads> theirs = new ArrayList<>();
    List<ChainHeads> ours = new ArrayList<>();
    for (HeadDifference next : found) {
      if (collection.followed().contains(next.docId()) && !next.there().isEmpty()) {
        theirs.add(new ChainHeads(next.docId(), next.there()));
      }
      var own = new ChainHeads(next.docId(), next.here());
      if (collection.isReplicated()
          && !collection.isWithheld(own)
          && !new HashSet<>(next.there()).containsAll(next.here())) {
        ours.add(own);
      }
    }
    return missing
        .fetch(peer, collection.collectionId(), theirs)
        .thenCombine(
            offer(missing.withoutEvicted(collection.collectionId(), ours)),
            (fetched, offered) -> {
              count = count.plus(fetched.now()).plus(new FetchCount(offered, false));
              later = later.thenCombine(fetched.later(), FetchCount::plus);
              return true;
            });
  }

  /** Offers the chains part by part, and returns the number of documents that have changed. */
  private CompletionStage<Integer> offer(List<ChainHeads> chains) {
    int heads = 0;
    int end = 0;
    int headsMax = protocol.fitted(peer, HEADS_MAX);
    while (end < chains.size() && heads < headsMax) {
      heads += chains.get(end).heads().size();
      end++;
    }
    if (end == 0) {
      return CompletableFuture.completedFuture(0);
    }
    var request = new ExchangeRequest.Offer(collection.collectionId(), chains.subList(0, end));
    List<ChainHeads> rest = chains.subList(end, chains.size());
    return database
        .whenSynced()
        .thenCompose(synced -> protocol.request(peer, request, OFFER_LIMIT))
        .thenCompose(response ->
            offer(rest).thenApply(more -> ExchangeRequest.Offer.documents(response) + more));
  }

  /**
   * Completes when all documents were transferred, with whether there were differences, but nothing
   * that either side could use. Fails with BUSY if that is the reason.
   */
  CompletionStage<Boolean> finish() {
    return later
        .thenApply(count::plus)
        .thenApply(FetchCount::requireProgress)
        .thenApply(documents -> differences > 0 && documents == 0);
  }

  /**
   * The scope of one anti-entropy session with a peer for one collection: which documents this node
   * fetches from the peer, and whether it offers its own in return.
   *
   * @param followed the documents to which this node subscribes, so that it fetches what it lacks
   *     of them
   * @param isReplicated whether a replicator pushes the collection to the peer, so that the peer
   *     fetches what it lacks
   * @param withheld DocIDs and collection IDs that are not offered to the peer
   */
  record ExchangedCollection(
      String collectionId, DocumentSubset followed, boolean isReplicated, Set<String> withheld) {
    ExchangedCollection {
      withheld = Set.copyOf(withheld);
    }

    /** Returns the documents that are compared with those of the peer. */
    DocumentSubset compared() {
      return isReplicated ? DocumentSubset.ALL : followed;
    }

    boolean isWithheld(ChainHeads chain) {
      return withheld.contains(chain.isCollection() ? collectionId : chain.docId().text());
    }
  }
}
