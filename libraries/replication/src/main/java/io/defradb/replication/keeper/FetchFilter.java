package io.defradb.replication.keeper;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.marker.ForgottenCommits;
import io.defradb.db.policy.RetentionRecords;
import io.defradb.db.policy.RetentionRecords.Figure;
import io.defradb.document.DocId;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.headexchange.DocumentFetcher;
import io.defradb.schema.CollectionVersion;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Keeps this node from fetching back by itself what it has removed. Its methods read the store.
 * Thread-safe.
 */
public record FetchFilter(Host host, Database database, InstantSource clock, Executor workers) {
  /** Fetches the documents that this node has not forgotten. The others are SKIPPED. */
  public CompletionStage<List<FetchedDocument>> fetch(
      DocumentFetcher fetcher,
      PeerId peer,
      CollectionVersion collection,
      List<DocumentHeads> documents) {
    return fetch(fetcher, peer, collection, documents, false);
  }

  /**
   * Does the same for documents that this node has sent, and also skips what it has truncated or
   * dropped since.
   */
  public CompletionStage<List<FetchedDocument>> fetchOwn(
      DocumentFetcher fetcher,
      PeerId peer,
      CollectionVersion collection,
      List<DocumentHeads> documents) {
    return fetch(fetcher, peer, collection, documents, true);
  }

  private CompletionStage<List<FetchedDocument>> fetch(
      DocumentFetcher fetcher,
      PeerId peer,
      CollectionVersion collection,
      List<DocumentHeads> documents,
      boolean isOwn) {
    Set<DocumentHeads> skipped = new HashSet<>();
    List<DocumentHeads> unknown = new ArrayList<>();
    long until;
    try (Transaction transaction = database.begin(true)) {
      if (transaction.catalog().isRemoved(collection.collectionId())) {
        return fetcher.fetch(peer, collection, documents);
      }
      until = unmarkedUntil(transaction, collection, isOwn);
      for (DocumentHeads document : documents) {
        var docId = new DocId(document.docId());
        var forgotten =
            ForgottenCommits.of(transaction.markers().of(collection.collectionId(), docId));
        if (!forgotten.isEmpty()
            && document.heads().stream().map(Cid::fromText).allMatch(forgotten::contains)) {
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
              return fetchRest(fetcher, peer, collection, documents, skipped);
            },
            workers);
  }

  /**
   * Returns the time up to which documents were removed without a marker, in epoch seconds; 0 if
   * none were, or if the clock was set back since.
   */
  private long unmarkedUntil(Transaction transaction, CollectionVersion collection, boolean isOwn) {
    var records = new RetentionRecords(transaction, collection);
    long until = records.get(Figure.UNMARKED_UNTIL);
    if (isOwn) {
      long droppedAt =
          Optional.ofNullable(transaction.catalog().removedUpTo().get(collection.collectionId()))
              .flatMap(transaction.log()::next)
              .map(drop -> drop.time().getEpochSecond())
              .orElse(0L);
      until = Math.max(until, Math.max(droppedAt, records.get(Figure.TRUNCATED_AT)));
    }
    return until > clock.instant().getEpochSecond() ? 0 : until;
  }

  /** Returns the documents that the peer had at a time. It compares ages, because clocks differ. */
  private CompletionStage<List<DocumentHeads>> olderThan(
      long epochSecond, PeerId peer, CollectionVersion collection, List<DocumentHeads> documents) {
    if (!host.peers().protocols(peer).contains(KeeperRequest.PROTOCOL)) {
      return CompletableFuture.completedFuture(List.of());
    }
    long ageMin = Math.max(1, clock.instant().getEpochSecond() - epochSecond);
    List<Cid> heads =
        documents.stream()
            .flatMap(document -> document.heads().stream())
            .limit(KeeperRequest.BLOCKS_MAX)
            .map(Cid::fromText)
            .toList();
    return new KeeperClient(host)
        .numbers(
            new PeerAddresses(peer, List.of()),
            new KeeperRequest.Ages(collection.collectionId(), heads),
            heads.size())
        .thenApply(
            ages -> {
              Set<String> old =
                  IntStream.range(0, heads.size())
                      .filter(i -> ages.get(i) >= ageMin)
                      .mapToObj(i -> heads.get(i).toString())
                      .collect(Collectors.toSet());
              return documents.stream()
                  .filter(document -> old.containsAll(document.heads()))
                  .toList();
            });
  }

  private static CompletionStage<List<FetchedDocument>> fetchRest(
      DocumentFetcher fetcher,
      PeerId peer,
      CollectionVersion collection,
      List<DocumentHeads> documents,
      Set<DocumentHeads> skipped) {
    return fetcher
        .fetch(
            peer,
            collection,
            documents.stream().filter(document -> !skipped.contains(document)).toList())
        .thenApply(
            fetched -> {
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
