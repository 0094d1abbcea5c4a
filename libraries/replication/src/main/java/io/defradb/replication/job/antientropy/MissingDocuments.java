package io.defradb.replication.job.antientropy;

import io.defradb.cache.LruMap;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.protocol.headexchange.DocumentFetcher;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Fetches the commits that anti-entropy found on a peer but not on this node, while avoiding
 * duplicate downloads and endless retries. A commit is fetched from one peer at a time, unless that
 * takes long. Commits that repeatedly could not be applied, such as changes that this node rejects,
 * are not fetched again from the same peer before another one connects. Thread-safe and
 * non-blocking.
 */
final class MissingDocuments {
  private static final int ATTEMPTS_MAX = 5;
  private static final int FAILURES_MAX = 50_000;

  /** Time after which other peers may send the same commits, too. */
  private static final Duration CLAIM_LIMIT = Duration.ofMinutes(1);

  private final Database database;
  private final DocumentFetcher fetcher;
  private final Executor workers;
  private final EventLoop loop;
  private final InFlightCommits claims = new InFlightCommits();

  /** The number of failed attempts. Guarded by itself. */
  private final Map<PeerHead, Integer> failures = new LruMap<>(FAILURES_MAX);

  /** A commit that a peer has. {@code head} is the text of its CID. */
  private record PeerHead(PeerId peer, String head) {}

  /** The documents of a collection with heads that were not applied yet. */
  private record Missing(CollectionVersion collection, List<DocumentHeads> documents) {}

  MissingDocuments(Database database, DocumentFetcher fetcher, Executor workers, EventLoop loop) {
    this.database = database;
    this.fetcher = fetcher;
    this.workers = workers;
    this.loop = loop;
  }

  /** Allows further attempts for all commits that could not be applied. */
  void retryFailed() {
    synchronized (failures) {
      failures.clear();
    }
  }

  /**
   * Fetches what is missing of the given chains. Documents that cannot be fetched or applied are
   * left out.
   */
  CompletionStage<Fetched> fetch(PeerId peer, String collectionId, List<ChainHeads> chains) {
    if (chains.isEmpty()) {
      return CompletableFuture.completedFuture(Fetched.NOTHING);
    }
    InFlightCommits.Claim claim = claims.claim(chains);
    EventLoop.Timer timer = loop.schedule(CLAIM_LIMIT, claim::release);
    return fetch(peer, collectionId, claim)
        .whenComplete((done, failure) -> {
          timer.cancel();
          claim.release();
        })
        .thenApply(now -> new Fetched(now, fetchLater(peer, collectionId, claim)));
  }

  private CompletionStage<FetchCount> fetchLater(
      PeerId peer, String collectionId, InFlightCommits.Claim claim) {
    return claim.others().isEmpty()
        ? CompletableFuture.completedFuture(FetchCount.NONE)
        : claim
            .othersEnded()
            .thenCompose(ended -> fetch(peer, collectionId, claim.others()))
            .thenCompose(Fetched::total);
  }

  private CompletionStage<FetchCount> fetch(
      PeerId peer, String collectionId, InFlightCommits.Claim claim) {
    if (claim.own().isEmpty()) {
      return CompletableFuture.completedFuture(FetchCount.NONE);
    }
    try {
      return CompletableFuture.supplyAsync(() -> find(peer, collectionId, claim.own()), workers)
          .thenCompose(missing ->
              missing.isEmpty()
                  ? CompletableFuture.completedFuture(FetchCount.NONE)
                  : fetch(peer, missing.get()));
    } catch (RejectedExecutionException full) {
      return CompletableFuture.completedFuture(new FetchCount(0, true));
    }
  }

  private CompletionStage<FetchCount> fetch(PeerId peer, Missing missing) {
    return fetcher
        .fetch(peer, missing.collection, missing.documents)
        .thenApply(results -> {
          int applied = 0;
          boolean isBusy = false;
          for (int i = 0; i < results.size(); i++) {
            FetchedDocument result = results.get(i);
            if (result.state() == FetchedDocument.State.APPLIED) {
              applied++;
            } else if (result.isBusy()) {
              isBusy = true;
            } else {
              noteFailure(peer, missing.documents.get(i));
            }
          }
          return new FetchCount(applied, isBusy);
        });
  }

  private void noteFailure(PeerId peer, DocumentHeads document) {
    synchronized (failures) {
      document.heads().forEach(head -> failures.merge(new PeerHead(peer, head), 1, Integer::sum));
    }
  }

  private boolean isFetched(PeerId peer, String head) {
    synchronized (failures) {
      return failures.getOrDefault(new PeerHead(peer, head), 0) < ATTEMPTS_MAX;
    }
  }

  /** Returns the chains that this node can give to a peer. Reads the store. */
  List<ChainHeads> withoutEvicted(String collectionId, List<ChainHeads> chains) {
    try (Transaction transaction = database.begin(true)) {
      return chains.stream()
          .filter(chain -> transaction.markers().of(collectionId, chain.docId()).eviction() == null)
          .toList();
    }
  }

  private Optional<Missing> find(PeerId peer, String collectionId, List<ChainHeads> chains) {
    try (Transaction transaction = database.begin(true)) {
      List<DocumentHeads> documents = new ArrayList<>();
      for (ChainHeads chain : chains) {
        List<String> heads =
            chain.heads().stream()
                .filter(head -> !transaction.merger().isApplied(head))
                .map(Cid::toString)
                .filter(head -> isFetched(peer, head))
                .toList();
        if (!heads.isEmpty()) {
          String docId = chain.isCollection() ? "" : chain.docId().text();
          documents.add(new DocumentHeads(docId, heads, List.of()));
        }
      }
      return documents.isEmpty()
          ? Optional.empty()
          : transaction
              .catalog()
              .activeById(collectionId)
              .map(collection -> new Missing(collection, documents));
    }
  }

  /**
   * The result of fetching missing documents from a peer during anti-entropy: a count of those
   * fetched, and a future count of those that other peers were already sending.
   *
   * @param now the documents that were fetched
   * @param later completes with the documents that other peers were sending at the same time. Those
   *     that did not arrive are then fetched, too
   */
  record Fetched(FetchCount now, CompletionStage<FetchCount> later) {
    static final Fetched NOTHING =
        new Fetched(FetchCount.NONE, CompletableFuture.completedFuture(FetchCount.NONE));

    /** Completes when all documents were fetched. */
    CompletionStage<FetchCount> total() {
      return later.thenApply(now::plus);
    }
  }

  /**
   * The outcome of fetching missing commits during anti-entropy with a peer: how many documents
   * changed, and whether some were skipped because a node was busy.
   *
   * @param documents number of documents that have changed
   * @param isBusy whether some were not fetched because a node was busy
   */
  record FetchCount(int documents, boolean isBusy) {
    static final FetchCount NONE = new FetchCount(0, false);

    FetchCount plus(FetchCount other) {
      return new FetchCount(documents + other.documents, isBusy || other.isBusy);
    }

    /**
     * Returns the number of documents. Throws BUSY if a busy node is the reason for having none.
     */
    int requireProgress() {
      if (isBusy && documents == 0) {
        throw new DefraException(
            ErrorCode.BUSY, "no document could be fetched because a node is busy");
      }
      return documents;
    }
  }
}
