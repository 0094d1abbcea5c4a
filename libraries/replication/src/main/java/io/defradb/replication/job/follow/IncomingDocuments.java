package io.defradb.replication.job.follow;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.document.DocId;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.gate.changes.HeadsResult;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.protocol.headexchange.DocumentFetcher;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Fetches the heads that a peer has listed, and remembers the failed documents for a retry. Its
 * methods read the store. Call one at a time, after the stage of the previous call has completed.
 */
public final class IncomingDocuments {
  private static final int FAILED_MAX = 10_000;
  private static final int PROBLEMS_MAX = 10;

  private final Database database;
  private final DocumentFetcher fetcher;
  private final PeerId peer;
  private final PeerProblems problems;
  private final Runnable onReceiving;
  private final Map<Key, Failure> failed = new LinkedHashMap<>();

  private record Key(String collectionId, DocId docId) {}

  private record Failure(ChainHeads chain, SyncProblem problem) {}

  /** Creates an instance without failures. {@code onReceiving} runs before each transfer. */
  public IncomingDocuments(
      Database database,
      DocumentFetcher fetcher,
      PeerId peer,
      PeerProblems problems,
      Runnable onReceiving) {
    this.database = database;
    this.fetcher = fetcher;
    this.peer = peer;
    this.problems = problems;
    this.onReceiving = onReceiving;
  }

  /** Fetches and merges the heads that this database lacks, and returns whether it lacked any. */
  public CompletionStage<Boolean> fetch(CollectionVersion collection, List<ChainHeads> listed) {
    listed.forEach(chain -> failed.remove(new Key(collection.collectionId(), chain.docId())));
    List<ChainHeads> missing = missing(listed);
    if (missing.isEmpty()) {
      return CompletableFuture.completedFuture(false);
    }
    onReceiving.run();
    return fetcher
        .fetch(peer, collection, missing.stream().map(ChainHeads::request).toList())
        .thenApply(results -> {
          addFailures(collection, missing, results);
          return true;
        });
  }

  private List<ChainHeads> missing(List<ChainHeads> listed) {
    try (Transaction transaction = database.begin(true)) {
      return listed.stream()
          .filter(chain -> !chain.heads().stream().allMatch(transaction.merger()::isApplied))
          .toList();
    }
  }

  private void addFailures(
      CollectionVersion collection, List<ChainHeads> chains, List<FetchedDocument> results) {
    for (int i = 0; i < results.size(); i++) {
      FetchedDocument.State state = results.get(i).state();
      if (state != FetchedDocument.State.APPLIED && state != FetchedDocument.State.SKIPPED) {
        failed.put(
            new Key(collection.collectionId(), chains.get(i).docId()),
            new Failure(chains.get(i), problem(collection, results.get(i))));
      }
    }
  }

  private SyncProblem problem(CollectionVersion collection, FetchedDocument result) {
    return result.state() == FetchedDocument.State.KEY_MISSING
        ? problems.of(
            Notice.MISSING_KEY,
            collection.name(),
            result.docId(),
            "this database lacks the encryption key. It needs exchangeKeys(), and a node needs"
                + " --kms pubsub")
        : problems.of(Notice.PULL_FAILED, collection.name(), result.docId(), result.error());
  }

  /** Fetches the failed documents of a collection again, like {@link #fetch}. */
  public CompletionStage<Boolean> retry(CollectionVersion collection) {
    return fetch(collection, failedChains(collection).toList());
  }

  private Stream<ChainHeads> failedChains(CollectionVersion collection) {
    return failed.entrySet().stream()
        .filter(entry -> entry.getKey().collectionId.equals(collection.collectionId()))
        .map(entry -> entry.getValue().chain);
  }

  List<DocId> failedDocuments(CollectionVersion collection) {
    return failedChains(collection)
        .filter(it -> !it.isCollection())
        .map(ChainHeads::docId)
        .toList();
  }

  /**
   * Gives the {@link #failedDocuments} the heads that the peer offers now, and forgets those
   * without any. The account gets those whose changes the peer has evicted.
   */
  void update(CollectionVersion collection, HeadsResult current) {
    Map<DocId, ChainHeads> chains = new HashMap<>();
    current.offered().forEach(chain -> chains.put(chain.docId(), chain));
    Set<DocId> evicted = Set.copyOf(current.evicted());
    List<DocId> lost =
        missing(failedChains(collection).toList()).stream()
            .map(ChainHeads::docId)
            .filter(docId -> evicted.contains(docId) && !chains.containsKey(docId))
            .toList();
    if (!lost.isEmpty()) {
      ConflictRetry.OWN.commit(
          database,
          it -> {
            var account = new NoticeStore(it);
            account.resolve(
                Notice.OUTDATED_BY_EVICTION, collection.name(), lost); // counts each once
            account.add(Notice.SENDER_EVICTED, collection.name(), lost);
          });
    }
    for (DocId docId : failedDocuments(collection)) {
      ChainHeads chain = chains.get(docId);
      failed.computeIfPresent(
          new Key(collection.collectionId(), docId),
          (key, failure) -> chain == null ? null : new Failure(chain, failure.problem));
    }
  }

  /** Forgets the failed documents of all other collections. */
  public void retain(List<CollectionVersion> collections) {
    List<String> ids = collections.stream().map(CollectionVersion::collectionId).toList();
    failed.keySet().removeIf(key -> !ids.contains(key.collectionId));
  }

  boolean hasFailed(CollectionVersion collection, DocId docId) {
    return failed.containsKey(new Key(collection.collectionId(), docId));
  }

  void forget(CollectionVersion collection, DocId docId) {
    failed.remove(new Key(collection.collectionId(), docId));
  }

  boolean hasFailures() {
    return !failed.isEmpty();
  }

  /** Returns whether so many documents have failed that no further documents may be listed. */
  public boolean isFull() {
    return failed.size() >= FAILED_MAX;
  }

  /** Returns the problems of the first failed documents. */
  public List<SyncProblem> problems() {
    return failed.values().stream().limit(PROBLEMS_MAX).map(Failure::problem).toList();
  }
}
