package io.defradb.replication.job.restore;

import io.defradb.db.Catalog;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.Views;
import io.defradb.replication.gate.reader.SentCommit;
import io.defradb.replication.gate.reader.SentPage;
import io.defradb.replication.job.replicator.Replicators;
import io.defradb.replication.job.retention.FetchFilter;
import io.defradb.replication.job.retention.MissedDepartures;
import io.defradb.replication.protocol.rights.RightsExchange;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Fetches those of the commits that a peer has from this node which this node has lost, and reports
 * the ones that do not return. Thread-safe.
 *
 * @param predecessors the DIDs of the devices that this node replaces, whose commits count as its
 *     own
 */
public record CommitReturn(
    Database database,
    Views views,
    FetchFilter fetcher,
    RightsExchange rights,
    Replicators replicators,
    LostWrites lostWrites,
    List<String> predecessors,
    Executor workers) {
  private static final Logger LOG = Loggers.get("net");

  /** Returns the same service for a device that replaces others. */
  CommitReturn replacing(List<String> dids) {
    return new CommitReturn(
        database, views, fetcher, rights, replicators, lostWrites.replacing(dids), dids, workers);
  }

  private Set<String> signers() {
    return lostWrites.signers();
  }

  /**
   * Returns the commits of a page without the relayed documents that this node may have evicted. A
   * hub that has caught up from another hub lists them as new, so their age does not show that. The
   * documents of keys that may be written again stay, because those writes must follow their heads.
   * Reads the store.
   */
  List<SentCommit> wanted(SentPage page) {
    try (Transaction transaction = database.begin(true)) {
      return page.commits().stream()
          .filter(it -> !page.relayed().contains(it.cid()) || !mayBeEvicted(it, transaction))
          .toList();
    }
  }

  private static boolean mayBeEvicted(SentCommit commit, Transaction transaction) {
    DocId docId = commit.docId();
    return docId != null
        && transaction
            .catalog()
            .activeById(commit.collectionId())
            .filter(it -> !new Forgotten(transaction, it).areKeysRewritten())
            .filter(it -> new Forgotten(transaction, it).has(Forgotten.Cause.EXPIRY))
            .filter(it -> transaction.commits().tip(it, docId).isEmpty())
            .isPresent();
  }

  /** Fetches the lost commits, and returns whether no later attempt is needed. Reads the store. */
  CompletionStage<Boolean> fetch(PeerId peer, List<SentCommit> sent) {
    Map<SentCommit, CompletableFuture<Boolean>> isSafe = new HashMap<>();
    try (Transaction transaction = database.begin(true)) {
      for (SentCommit commit : sent) {
        DocId docId = commit.docId();
        if (!views.rules().members().sharesRights(peer)
            && transaction
                .catalog()
                .activeById(commit.collectionId())
                .filter(it -> lacksOwner(it, docId, transaction))
                .isPresent()) {
          isSafe.put(
              commit,
              docId == null
                  ? CompletableFuture.completedFuture(false)
                  : rights.isStated(peer, commit.collectionId(), docId));
        }
      }
    }
    return CompletableFuture.allOf(isSafe.values().toArray(CompletableFuture<?>[]::new))
        .thenComposeAsync(
            done ->
                fetch(
                    peer, sent, commit -> isSafe.containsKey(commit) && !isSafe.get(commit).join()),
            workers);
  }

  private CompletionStage<Boolean> fetch(
      PeerId peer, List<SentCommit> sent, Predicate<SentCommit> wouldBePublic) {
    Map<CollectionVersion, List<SentCommit>> lost = new LinkedHashMap<>();
    Map<SentCommit, String> unavailable = new LinkedHashMap<>();
    boolean isComplete = true;
    try (Transaction transaction = database.begin(true)) {
      for (SentCommit commit : sent) {
        LogEntry entry = transaction.commits().entry(commit.cid()).orElse(null);
        if (isDropped(commit.collectionId(), transaction.catalog())
            || (entry != null && !hasReturned(entry, peer, commit, transaction))) {
          continue;
        }
        CollectionVersion collection =
            transaction.catalog().activeById(commit.collectionId()).orElse(null);
        if (collection == null) {
          unavailable.put(
              commit, "this node lacks its collection. Add the type, and set the replicator again");
          isComplete = false;
        } else if (wouldBePublic.test(commit)) {
          unavailable.put(
              commit,
              "the document would have no owner and be public. Let its owner fetch it with POST"
                  + " /p2p/documents/fetch");
        } else {
          lost.computeIfAbsent(collection, _ -> new ArrayList<>()).add(commit);
        }
      }
    }
    unavailable.forEach((commit, reason) -> warn(peer, commit, reason));
    CompletionStage<Boolean> all = CompletableFuture.completedFuture(isComplete);
    for (Map.Entry<CollectionVersion, List<SentCommit>> next : lost.entrySet()) {
      all =
          all.thenComposeAsync(
              before -> fetch(peer, next.getKey(), next.getValue()).thenApply(now -> before && now),
              workers);
    }
    return all;
  }

  /** A restored node may also lack a collection that it has never dropped. */
  private static boolean isDropped(String collectionId, Catalog catalog) {
    return catalog.isRemoved(collectionId) && catalog.removedUpTo().containsKey(collectionId);
  }

  /**
   * Returns whether a lost commit has come back in another way, such as a subscription, or before a
   * kill. An entry of the kind RETURN only brings an evicted document back.
   */
  private boolean hasReturned(
      LogEntry entry, PeerId peer, SentCommit commit, Transaction transaction) {
    return entry.kind() != LogEntry.Kind.RETURN
        && entry.origin() instanceof Origin.Remote remote
        && (remote.peerId().equals(peer.toString()) || signers().contains(entry.signer()))
        && transaction.merger().isApplied(commit.cid());
  }

  private static boolean lacksOwner(
      CollectionVersion collection, @Nullable DocId docId, Transaction transaction) {
    return collection.policy() != null
        && (docId == null
            || (transaction.commits().tip(collection, docId).isEmpty()
                && transaction.access().owner(collection, docId) == null));
  }

  private CompletionStage<Boolean> fetch(
      PeerId peer, CollectionVersion collection, List<SentCommit> lost) {
    List<DocumentHeads> documents =
        lost.stream()
            .map(commit ->
                new DocumentHeads(commit.document(), List.of(commit.cid().toString()), List.of()))
            .toList();
    List<SentCommit> inherited = lost.stream().filter(it -> !isStored(it)).toList();
    var paced = new PacedFetch(fetcher.returns(), peer, collection);
    return fetcher
        .fetch((from, version, wanted) -> paced.fetch(wanted), peer, collection, documents)
        .thenApplyAsync(
            results -> {
              boolean hasAll = fetched(peer, collection, lost, results);
              OneWayLosses.resolve(
                  database,
                  collection,
                  inherited.stream()
                      .filter(this::isStored)
                      .flatMap(it -> Stream.ofNullable(it.docId()))
                      .toList());
              return hasAll;
            },
            workers)
        .thenCompose(
            hasAll -> fetchDepartures(peer, collection, inherited).thenApply(done -> hasAll));
  }

  /** Updates the returned documents that have left the flow since. A check covers a failure. */
  private CompletionStage<Void> fetchDepartures(
      PeerId peer, CollectionVersion collection, List<SentCommit> returned) {
    String flow =
        views.rules().flows().flow(peer, collection).map(FlowSettings.Flow::received).orElse("");
    List<DocId> docIds =
        returned.stream().flatMap(it -> Stream.ofNullable(it.docId())).distinct().toList();
    return new MissedDepartures(fetcher.returns(), collection)
        .fetch(docIds, new PeerAddresses(peer, List.of()), flow)
        .exceptionallyAsync(failure -> null, workers);
  }

  private boolean fetched(
      PeerId peer,
      CollectionVersion collection,
      List<SentCommit> lost,
      List<FetchedDocument> results) {
    int applied = 0;
    int removed = 0;
    for (int i = 0; i < lost.size(); i++) {
      SentCommit commit = lost.get(i);
      FetchedDocument result = results.get(i);
      DocId docId = commit.docId();
      if (result.state() == FetchedDocument.State.SKIPPED
          || (result.state() == FetchedDocument.State.APPLIED && !isStored(commit))) {
        removed++;
        continue;
      }
      if (result.state() != FetchedDocument.State.APPLIED) {
        warn(
            peer,
            commit,
            result.error().isEmpty()
                ? "this node lacks its key. Start both nodes with --kms pubsub"
                : result.error());
        continue;
      }
      applied++;
      if (docId != null && !isOfOtherMember(commit)) {
        lostWrites
            .repeat(collection, docId, commit.cid())
            .ifPresent(problem -> replicators.warn(peer, problem));
      }
    }
    if (applied > 0 && !predecessors.isEmpty()) {
      LOG.atInfo()
          .addKeyValue("Collection", collection.name())
          .addKeyValue("Count", applied)
          .log("Fetched documents that this device, or one that it replaces, had sent");
    } else if (applied > 0) {
      LOG.atWarn()
          .addKeyValue("Peer", peer)
          .addKeyValue("Collection", collection.name())
          .addKeyValue("Count", applied)
          .log(
              "Fetched documents back that this node had sent and lost, as after a restore from an"
                  + " older copy");
      warnOfSinks(collection);
    }
    return applied + removed == lost.size();
  }

  /** Returns whether this node has only passed a commit on, so that it merges as usual. */
  boolean isOfOtherMember(SentCommit commit) {
    return database
        .read(transaction -> transaction.commits().entry(commit.cid()))
        .map(LogEntry::signer)
        .filter(signer -> !signers().contains(signer))
        .flatMap(views.rules().members()::signingMember)
        .isPresent();
  }

  /** Returns false for a commit that retention has removed, so that it was never lost. */
  private boolean isStored(SentCommit commit) {
    return database.read(transaction -> transaction.commits().entry(commit.cid()).isPresent());
  }

  /**
   * Logs that a sink, which continues from its position in the copy, repeats returned increments.
   */
  private void warnOfSinks(CollectionVersion collection) {
    try (Transaction transaction = database.begin(true)) {
      if (collection.fields().stream().anyMatch(field -> field.crdt().isCounter())
          && RecordKind.SINK_POSITION.exists(transaction.local())) {
        LOG.atWarn()
            .addKeyValue("Collection", collection.name())
            .log(
                "Increments that have come back from a peer count twice if a sink writes them"
                    + " again");
      }
    }
  }

  private void warn(PeerId peer, SentCommit commit, String reason) {
    replicators.warn(
        peer,
        new Problem(
            Notice.LOST_COMMIT,
            commit.collection(),
            commit.document(),
            "",
            commit.cid().toString(),
            "the peer has a commit that this node has lost and cannot fetch back: " + reason));
  }
}
