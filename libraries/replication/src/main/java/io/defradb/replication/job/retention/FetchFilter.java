package io.defradb.replication.job.retention;

import io.defradb.db.Transaction;
import io.defradb.db.account.Cure;
import io.defradb.db.account.Notice;
import io.defradb.db.retention.marker.ForgottenCommits;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.Warning;
import io.defradb.replication.gate.problem.Warnings;
import io.defradb.replication.protocol.headexchange.DocumentFetcher;
import io.defradb.replication.protocol.keeper.KeeperClient;
import io.defradb.replication.protocol.keeper.KeeperRequest;
import io.defradb.schema.CollectionVersion;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node from fetching back by itself what it has removed. Its methods read the store.
 * Thread-safe.
 *
 * @param warnings gets the skipped documents that this node may never have had; {@code null} if it
 *     has had them all
 */
public record FetchFilter(
    DocumentReturns returns, @Nullable Warnings warnings, InstantSource clock, Source source)
    implements DocumentFetcher {
  private static final int COUNTED_MAX = 1_000;

  /** The way in which this node has learned of the documents. */
  public enum Source {
    /** It has sent them, so it also skips what it has truncated or dropped since. */
    OWN,
    COMPARISON,
    PULL
  }

  /** Fetches the documents that this node has not forgotten. The others are SKIPPED. */
  @Override
  public CompletionStage<List<FetchedDocument>> fetch(
      PeerId peer, CollectionVersion collection, List<DocumentHeads> documents) {
    return fetch(returns.fetcher(), peer, collection, documents);
  }

  /** Does the same with another fetcher, which gets only the documents that are not skipped. */
  public CompletionStage<List<FetchedDocument>> fetch(
      DocumentFetcher fetcher,
      PeerId peer,
      CollectionVersion collection,
      List<DocumentHeads> documents) {
    Set<DocumentHeads> skipped = new HashSet<>();
    List<DocumentHeads> unknown = new ArrayList<>();
    long until;
    try (Transaction transaction = returns.database().begin(true)) {
      if (transaction.catalog().isRemoved(collection.collectionId())) {
        return fetcher.fetch(peer, collection, documents);
      }
      until = unmarkedUntil(transaction, collection);
      for (DocumentHeads document : documents) {
        var docId = new DocId(document.docId());
        var forgotten =
            ForgottenCommits.of(transaction.markers().of(collection.collectionId(), docId));
        if (!forgotten.isEmpty()
            && document.heads().stream()
                .map(Cid::fromText)
                .allMatch(head -> forgotten.contains(head) || forgotten.tips(head).isEmpty())) {
          skipped.add(document);
        } else if (until > 0
            && forgotten.isEmpty()
            && transaction.commits().tip(collection, docId).isEmpty()) {
          unknown.add(document);
        }
      }
    }
    if (unknown.isEmpty()) {
      return skipped.isEmpty()
          ? fetcher.fetch(peer, collection, documents)
          : fetchRest(fetcher, peer, collection, documents, skipped);
    }
    return olderThan(until, peer, collection, unknown)
        .thenComposeAsync(
            old -> {
              skipped.addAll(old);
              if (warnings != null) {
                warn(warnings, collection, old);
              }
              return fetchRest(fetcher, peer, collection, documents, skipped);
            },
            returns.workers());
  }

  /** A subscriber skips the same documents in each comparison, so their count has a limit. */
  private static void warn(
      Warnings warnings, CollectionVersion collection, List<DocumentHeads> old) {
    long counted =
        warnings.list().stream()
            .filter(it ->
                it.cause().equals(Notice.NOT_FETCHED.label())
                    && it.collection().equals(collection.name()))
            .mapToLong(Warning::count)
            .sum();
    old.stream()
        .limit(Math.max(0, COUNTED_MAX - counted))
        .forEach(document ->
            warnings.add(Notice.NOT_FETCHED, collection.name(), document.docId(), Cure.NONE));
  }

  /**
   * Returns the time up to which documents were removed without a marker, in epoch seconds; 0 if
   * none were, or if the clock was set back since.
   */
  private long unmarkedUntil(Transaction transaction, CollectionVersion collection) {
    var forgotten = new Forgotten(transaction, collection);
    long until =
        switch (source) {
          case OWN -> forgotten.causes().stream().mapToLong(forgotten::until).max().orElse(0);
          case COMPARISON -> forgotten.until(Forgotten.Cause.EXPIRY);
          case PULL -> forgotten.untilPulled();
        };
    return until > clock.instant().getEpochSecond() ? 0 : until;
  }

  /**
   * Returns the documents that the peer had at a time. It compares ages, because clocks differ. The
   * peer rounds an age up, so only a greater age proves that a commit is not newer.
   */
  private CompletionStage<List<DocumentHeads>> olderThan(
      long epochSecond, PeerId peer, CollectionVersion collection, List<DocumentHeads> documents) {
    if (!returns.host().peers().protocols(peer).contains(KeeperRequest.PROTOCOL)) {
      return CompletableFuture.completedFuture(List.of());
    }
    long elapsed = Math.max(1, clock.instant().getEpochSecond() - epochSecond);
    List<Cid> heads =
        documents.stream()
            .flatMap(document -> document.heads().stream())
            .limit(KeeperRequest.BLOCKS_MAX)
            .map(Cid::fromText)
            .toList();
    return ages(peer, collection, heads)
        .thenApply(ages -> {
          Set<String> old =
              IntStream.range(0, heads.size())
                  .filter(i -> ages.get(i) > elapsed)
                  .mapToObj(i -> heads.get(i).toString())
                  .collect(Collectors.toSet());
          return documents.stream().filter(document -> old.containsAll(document.heads())).toList();
        });
  }

  /** Makes later fetches skip the absent documents that a peer had before a commit. */
  public CompletionStage<Void> skipBefore(PeerId peer, CollectionVersion collection, Cid commit) {
    if (!returns.host().peers().protocols(peer).contains(KeeperRequest.PROTOCOL)) {
      return CompletableFuture.completedFuture(null);
    }
    long now = clock.instant().getEpochSecond();
    return ages(peer, collection, List.of(commit))
        .thenAcceptAsync(
            ages -> {
              if (ages.getFirst() > 0) {
                returns.retention().capacity().forgetUntil(collection, now - ages.getFirst());
              }
            },
            returns.workers());
  }

  private CompletionStage<List<Long>> ages(
      PeerId peer, CollectionVersion collection, List<Cid> commits) {
    return new KeeperClient(returns.host())
        .numbers(
            new PeerAddresses(peer, List.of()),
            new KeeperRequest.Ages(collection.collectionId(), commits),
            commits.size());
  }

  private static CompletionStage<List<FetchedDocument>> fetchRest(
      DocumentFetcher fetcher,
      PeerId peer,
      CollectionVersion collection,
      List<DocumentHeads> documents,
      Set<DocumentHeads> skipped) {
    List<DocumentHeads> wanted = documents.stream().filter(it -> !skipped.contains(it)).toList();
    return fetcher
        .fetch(peer, collection, wanted)
        .thenApply(fetched -> {
          Iterator<FetchedDocument> rest = fetched.iterator();
          List<FetchedDocument> results = new ArrayList<>();
          for (DocumentHeads document : documents) {
            results.add(
                skipped.contains(document)
                    ? new FetchedDocument(document.docId(), FetchedDocument.State.SKIPPED, "")
                    : rest.next());
          }
          return results;
        });
  }
}
