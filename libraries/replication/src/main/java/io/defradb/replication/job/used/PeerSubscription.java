package io.defradb.replication.job.used;

import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.gate.PeerView;
import io.defradb.replication.job.used.RecentDocuments.Use;
import io.defradb.schedule.Outcome;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Subscribes to used documents at one connected peer, and fetches the changes that were made
 * before. The peer pushes later changes. Thread-safe.
 */
final class PeerSubscription {
  private static final int ATTEMPTS_MAX = 5;

  private final UsedDocuments.Services services;
  private final PeerId peer;

  /** The number of attempts to fetch each subscribed document that may be outdated. */
  private final Map<DocId, Integer> outdated = new ConcurrentHashMap<>();

  /** The documents that a user has requested in vain, so that they return if they are evicted. */
  private final Set<DocId> wanted = ConcurrentHashMap.newKeySet();

  /** Used by one update at a time. */
  private Set<DocId> subscribed = Set.of();

  private boolean isFirst = true;

  PeerSubscription(UsedDocuments.Services services, PeerId peer) {
    this.services = services;
    this.peer = peer;
  }

  /**
   * Replaces the subscribed documents. Reads the store.
   *
   * @param missed the documents that were just requested, and are not stored
   * @param isPeriodic whether new documents and failed ones are fetched, too
   */
  void update(Transaction transaction, List<Use> uses, Set<DocId> missed, boolean isPeriodic) {
    List<Use> named = uses.stream().filter(use -> isNamed(transaction, use)).toList();
    Set<DocId> before = subscribed;
    subscribed = named.stream().map(Use::docId).collect(Collectors.toSet());
    if (!subscribed.equals(before)) {
      Set<String> topics = new HashSet<>();
      subscribed.forEach(docId -> topics.add(services.topics().topic(docId.text())));
      services.pubSub().subscribeAt(peer, topics);
    }
    outdated.keySet().retainAll(subscribed);
    wanted.retainAll(subscribed);
    // A push can fulfil a request, too.
    wanted.removeIf(docId ->
        !outdated.containsKey(docId) && transaction.commits().collectionOf(docId).isPresent());
    List<Use> due = new ArrayList<>();
    for (Use use : named) {
      boolean isAdded = !before.contains(use.docId());
      boolean isMissed = missed.contains(use.docId());
      // Requests repeat the attempts only after the earlier ones have ended.
      boolean isWantedAgain =
          isMissed
              && (wanted.add(use.docId()) || outdated.getOrDefault(use.docId(), 0) == ATTEMPTS_MAX);
      if (isAdded || isWantedAgain) {
        outdated.put(use.docId(), 0);
      } else if (isMissed) {
        // The peer has had nothing to send. Its later push does not return an evicted document if
        // the commits are old, so the next periodic round asks again.
        outdated.putIfAbsent(use.docId(), 1);
      }
      int attempts = outdated.getOrDefault(use.docId(), ATTEMPTS_MAX);
      boolean isUrgent = attempts == 0 && (isFirst || use.kind() != Use.Kind.CREATE);
      if (attempts < ATTEMPTS_MAX && (isPeriodic || isUrgent)) {
        outdated.put(use.docId(), attempts + 1);
        due.add(use);
      }
    }
    isFirst = false;
    if (!due.isEmpty()) {
      request(due);
    }
  }

  /** Returns whether the peer may send changes of a document, and may learn that it exists. */
  private boolean isNamed(Transaction transaction, Use use) {
    PeerView view = services.views().of(transaction, peer);
    return view.collection(use.collectionId()).filter(view::receives).isPresent()
        && (services.views().rules().members().isAuthority(peer)
            || view.scope(use.collectionId()).contains(use.docId()));
  }

  /**
   * Requests heads. The request follows the subscriptions on one stream, so no change is missed.
   */
  private void request(List<Use> due) {
    var _ =
        services
            .heads()
            .require(peer, due.stream().map(Use::docId).toList())
            .thenAcceptAsync(heads -> fetch(due, heads), services.scheduler().workers());
  }

  private void fetch(List<Use> due, Map<DocId, List<Cid>> heads) {
    Map<CollectionVersion, List<DocumentHeads>> missing = new HashMap<>();
    try (Transaction transaction = services.database().begin(true)) {
      for (Use use : due) {
        List<Cid> unknown =
            heads.getOrDefault(use.docId(), List.of()).stream()
                .filter(head -> !transaction.merger().isApplied(head))
                .toList();
        CollectionVersion collection =
            transaction.catalog().activeById(use.collectionId()).orElse(null);
        if (unknown.isEmpty() || collection == null) {
          outdated.remove(use.docId());
        } else {
          missing
              .computeIfAbsent(collection, _ -> new ArrayList<>())
              .add(DocumentHeads.of(use.docId(), unknown));
        }
      }
    }
    missing.forEach(this::fetch);
  }

  private void fetch(CollectionVersion collection, List<DocumentHeads> documents) {
    Map<Boolean, List<DocumentHeads>> byWish =
        documents.stream()
            .collect(Collectors.partitioningBy(it -> wanted.contains(new DocId(it.docId()))));
    List<DocumentHeads> requested = Objects.requireNonNull(byWish.get(true));
    var _ =
        services
            .fetcher()
            .fetch(peer, collection, Objects.requireNonNull(byWish.get(false)))
            .thenAccept(this::fetched);
    if (!requested.isEmpty()) {
      var alsoUnused =
          services
              .returns()
              .fetchRequested(collection, requested, new PeerAddresses(peer, List.of()))
              .whenComplete((results, failure) -> {
                if (failure == null) {
                  fetched(results);
                } else {
                  services
                      .scheduler()
                      .report("Fetching used documents", peer, Outcome.failed(failure));
                }
              });
    }
  }

  private void fetched(List<FetchedDocument> results) {
    results.stream()
        .filter(result -> result.state() == FetchedDocument.State.APPLIED)
        .map(result -> new DocId(result.docId()))
        .forEach(docId -> {
          outdated.remove(docId);
          wanted.remove(docId);
        });
  }
}
