package io.defradb.replication.sync;

import io.defradb.document.DocId;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.Problem;
import io.defradb.replication.digest.ChainHeads;
import io.defradb.schema.CollectionVersion;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Fetches the heads that a peer has listed, and remembers the failed documents for a retry. Used by
 * the link's thread only.
 */
final class IncomingDocuments {
  private static final int FAILED_MAX = 10_000;
  private static final int PROBLEMS_MAX = 10;

  private final SyncContext context;
  private final LinkState state;
  private final PeerId peer;
  private final Map<Key, Failure> failed = new LinkedHashMap<>();

  private record Key(String collectionId, DocId docId) {}

  private record Failure(ChainHeads chain, SyncProblem problem) {}

  IncomingDocuments(SyncContext context, LinkState state, PeerId peer) {
    this.context = context;
    this.state = state;
    this.peer = peer;
  }

  /** Fetches and merges the heads that this database lacks. */
  void fetch(CollectionVersion collection, List<ChainHeads> listed) throws InterruptedException {
    listed.forEach(chain -> failed.remove(new Key(collection.collectionId(), chain.docId())));
    List<ChainHeads> missing =
        context.read(
            transaction ->
                listed.stream()
                    .filter(
                        chain -> !chain.heads().stream().allMatch(transaction.merger()::isApplied))
                    .toList());
    if (missing.isEmpty()) {
      return;
    }
    state.publishReceiving();
    List<DocumentHeads> documents = missing.stream().map(IncomingDocuments::request).toList();
    List<FetchedDocument> results =
        state.signal.join(context.services().fetcher().fetch(peer, collection, documents));
    for (int i = 0; i < results.size(); i++) {
      ChainHeads chain = missing.get(i);
      if (results.get(i).state() != FetchedDocument.State.APPLIED) {
        failed.put(
            new Key(collection.collectionId(), chain.docId()),
            new Failure(chain, problem(collection, results.get(i))));
      }
    }
  }

  private static DocumentHeads request(ChainHeads chain) {
    return new DocumentHeads(
        chain.isCollection() ? "" : chain.docId().text(),
        chain.heads().stream().map(Cid::toString).toList(),
        List.of());
  }

  private SyncProblem problem(CollectionVersion collection, FetchedDocument result) {
    return result.state() == FetchedDocument.State.KEY_MISSING
        ? state.problem(
            Problem.Cause.MISSING_KEY.label(),
            collection.name(),
            result.docId(),
            "this database lacks the encryption key. It needs exchangeKeys(), and a node needs --kms pubsub")
        : state.problem("pull_failed", collection.name(), result.docId(), result.error());
  }

  /** Fetches the failed documents again, and forgets those of collections that were replaced. */
  void retry() throws InterruptedException {
    Map<Key, Failure> earlier = Map.copyOf(failed);
    failed.clear();
    for (CollectionVersion collection : context.collections()) {
      fetch(
          collection,
          earlier.entrySet().stream()
              .filter(entry -> entry.getKey().collectionId.equals(collection.collectionId()))
              .map(entry -> entry.getValue().chain)
              .toList());
    }
  }

  boolean hasFailed(CollectionVersion collection, DocId docId) {
    return failed.containsKey(new Key(collection.collectionId(), docId));
  }

  boolean hasFailures() {
    return !failed.isEmpty();
  }

  /** Returns whether so many documents have failed that no further documents may be listed. */
  boolean isFull() {
    return failed.size() >= FAILED_MAX;
  }

  List<SyncProblem> problems() {
    return failed.values().stream().limit(PROBLEMS_MAX).map(Failure::problem).toList();
  }
}
