package io.defradb.replication.job.restore;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.log.LogEntry;
import io.defradb.db.retention.RetentionPeers;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.document.DocId;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.LogBatch;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.PeerStatus;
import io.defradb.replication.Problem;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.reader.SentCommit;
import io.defradb.replication.gate.reader.WrittenDocuments;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.protocol.headexchange.ExchangeProtocol;
import io.defradb.replication.protocol.keeper.KeeperClient;
import io.defradb.replication.protocol.keeper.KeeperRequest;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * Fetches the earlier commits of keys that a device has created again, after a truncation, a drop,
 * or after their markers have expired, so that its new writes are repeated and win. No flow returns
 * them if the collection only flows up. The sign is a lost write that a hub has reported. Only a
 * few of those are listed, so all stored documents of the collection are examined once one has lost
 * for this reason. A creation that equals the earlier one gives no such sign, so the device also
 * asks a hub about each key that it creates. Thread-safe.
 */
public final class TruncatedHistories {
  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofSeconds(10), Duration.ofMinutes(10));

  private final Host host;
  private final CommitReturn commitReturn;
  private final KeyWarnings warnings;
  private final Database database;
  private final Executor workers;
  private final Task task;

  /** The listed lost writes that need no further request. */
  private final Set<Problem> examined = ConcurrentHashMap.newKeySet();

  public TruncatedHistories(
      Host host, CommitReturn commitReturn, KeyWarnings warnings, Scheduler scheduler) {
    this.warnings = warnings;
    this.host = host;
    this.commitReturn = commitReturn;
    this.database = commitReturn.database();
    this.workers = scheduler.workers();
    this.task = scheduler.task("Fetching truncated histories", BACKOFF, this::run);
  }

  /** Looks for new lost writes and creations. Call it periodically. Reads the store. */
  public void poll() {
    if (!database.read(this::truncated).isEmpty()) {
      task.request();
    }
  }

  private List<CollectionVersion> truncated(Transaction transaction) {
    return transaction.catalog().active().stream()
        .filter(it ->
            hasExpiredKeys(transaction, it)
                || (isTruncated(transaction, it)
                    && commitReturn.views().rules().flows().onlySends(it)))
        .toList();
  }

  /**
   * Keeps retention from evicting a created key before a connected peer was asked about it. An
   * offline node evicts, because it must keep writing. Reads the store.
   */
  public Optional<RetentionPeers.Hold> hold(Transaction transaction, CollectionVersion collection) {
    if (!hasExpiredKeys(transaction, collection)
        || (connectedPeers().isEmpty() && !hasOnlyKeepers(transaction))) {
      return Optional.empty();
    }
    task.request();
    return Optional.of(
        new RetentionPeers.Hold(
            position(transaction),
            Set.of(),
            "this node still asks its peers whether it has written their keys before"));
  }

  private static boolean hasExpiredKeys(Transaction transaction, CollectionVersion collection) {
    return new Forgotten(transaction, collection).hasExpiredKeys();
  }

  /** Returns whether keys go to keepers, although this node has no replicator that it could ask. */
  private boolean hasOnlyKeepers(Transaction transaction) {
    return PushProgress.peers(transaction).isEmpty()
        && truncated(transaction).stream().anyMatch(it -> forgetsToKeepers(transaction, it));
  }

  private static boolean forgetsToKeepers(Transaction transaction, CollectionVersion collection) {
    return hasExpiredKeys(transaction, collection)
        && !new RetentionRecords(transaction, collection).keepers().isEmpty();
  }

  private List<PeerId> connectedPeers() {
    return commitReturn.replicators().peers().stream().filter(host::isConnected).toList();
  }

  /** Returns whether a peer has a collection from this node, and can list what it has. */
  private boolean canList(PeerId peer, CollectionVersion collection) {
    return host.peers().protocols(peer).contains(ExchangeProtocol.CHECK_ID)
        && isPushed(peer, collection);
  }

  private boolean isPushed(PeerId peer, CollectionVersion collection) {
    return database
        .read(it -> new PushProgress(it, peer).deliveredSeq(collection.collectionId()))
        .isPresent();
  }

  /** Reports a key that this node has created without knowing its earlier document. */
  private void warnIfForgotten(Transaction transaction, CollectionVersion collection, DocId docId) {
    if (hasExpiredKeys(transaction, collection) && mayBeRecreated(transaction, collection, docId)) {
      warnings.forgotten(collection, docId);
    }
  }

  private static boolean isTruncated(Transaction transaction, CollectionVersion collection) {
    return collection.identity().hasKey() && new Forgotten(transaction, collection).wasEmptied();
  }

  private static long position(Transaction transaction) {
    return new RecoveryRecords(transaction.local()).examinedCreations();
  }

  /** Returns whether this node has created a key that it may have had, and has asked no hub yet. */
  static boolean mayBeRecreated(
      Transaction transaction, CollectionVersion collection, List<Cid> heads) {
    return (isTruncated(transaction, collection) || hasExpiredKeys(transaction, collection))
        && new OwnCommits(transaction.commits())
            .hasAny(heads, position(transaction), entry -> entry.op() == LogEntry.Op.CREATE);
  }

  private CompletionStage<Outcome> run() {
    List<CollectionVersion> collections = database.read(this::truncated);
    Set<Problem> listed = new HashSet<>();
    CompletionStage<Boolean> all = CompletableFuture.completedFuture(true);
    for (PeerStatus status : commitReturn.replicators().status()) {
      PeerId peer = PeerId.parse(status.peerId());
      listed.addAll(status.problems());
      for (CollectionVersion collection : collections) {
        List<Problem> lost =
            status.problems().stream()
                .filter(it -> it.cause() == Notice.LOST_WRITE && !examined.contains(it))
                .filter(it -> it.collection().equals(collection.name()))
                .toList();
        if (!lost.isEmpty() && host.isConnected(peer) && canList(peer, collection)) {
          all =
              all.thenComposeAsync(
                  before -> examine(peer, collection, lost).thenApply(now -> before && now),
                  workers);
        }
      }
    }
    examined.retainAll(listed);
    return all.thenComposeAsync(
        hasAll -> examineCreations().thenApply(outcome -> hasAll ? outcome : Outcome.RETRY),
        workers);
  }

  /** Fetches the earlier commits of the stored documents that the next part of the log creates. */
  private CompletionStage<Outcome> examineCreations() {
    List<PeerId> peers = connectedPeers();
    if ((peers.isEmpty() && !database.read(this::hasOnlyKeepers))
        || peers.stream().anyMatch(it -> host.peers().protocols(it).isEmpty())) {
      return Outcome.DONE.now();
    }
    Map<CollectionVersion, List<DocId>> created = new LinkedHashMap<>();
    LogBatch batch = database.read(transaction -> readCreations(transaction, peers, created));
    if (batch.entries().isEmpty()) {
      return Outcome.DONE.now();
    }
    created.forEach(this::warnIfUnpushed);
    CompletionStage<?> all = CompletableFuture.completedFuture(true);
    for (PeerId peer : peers) {
      for (Map.Entry<CollectionVersion, List<DocId>> next : created.entrySet()) {
        if (canList(peer, next.getKey())) {
          all =
              all.thenComposeAsync(
                  done -> fetchEach(peer, next.getKey(), next.getValue()), workers);
        } else if (isPushed(peer, next.getKey())) {
          next.getValue().forEach(docId -> warnings.goNode(peer, next.getKey(), docId));
        }
      }
    }
    return all.thenApplyAsync(
        done -> {
          // A commit that a connected hub does not return has a warning, and must not block others.
          if (!peers.stream().allMatch(host::isConnected)) {
            return Outcome.RETRY;
          }
          ConflictRetry.OWN.commit(
              database,
              it -> new RecoveryRecords(it.local()).setExaminedCreations(batch.lastSeq()));
          return batch.isFull() ? Outcome.AGAIN : Outcome.DONE;
        },
        workers);
  }

  /** Reports the keys of a collection that has a keeper, which no replicator reaches. */
  private void warnIfUnpushed(CollectionVersion collection, List<DocId> docIds) {
    if (database.read(PushProgress::peers).stream().noneMatch(peer -> isPushed(peer, collection))
        && database.read(it -> forgetsToKeepers(it, collection))) {
      docIds.forEach(docId -> warnings.noReplicator(collection, docId));
    }
  }

  /** Reads only pushed entries, because a push reports a key that is deleted at the hub. */
  private LogBatch readCreations(
      Transaction transaction, List<PeerId> peers, Map<CollectionVersion, List<DocId>> created) {
    long position = position(transaction);
    long pushed =
        peers.stream()
            .mapToLong(it -> new PushProgress(transaction, it).cursor())
            .max()
            .orElse(Long.MAX_VALUE);
    List<LogEntry> entries =
        LogBatch.read(transaction, position).entries().stream()
            .filter(it -> it.seq() <= pushed)
            .toList();
    var batch = new LogBatch(entries, entries.isEmpty() ? position : entries.getLast().seq());
    var account = new NoticeStore(transaction);
    List<CollectionVersion> collections = truncated(transaction);
    for (LogEntry entry : batch.entries()) {
      DocId docId = entry.docId();
      if (docId != null && entry.op() == LogEntry.Op.CREATE && OwnCommits.isOwn(entry)) {
        LoggedCollection.active(transaction, entry)
            .filter(
                it -> collections.contains(it) && transaction.commits().tip(it, docId).isPresent())
            .filter(it -> !account.isShown(Notice.DELETED_ID, it.name(), docId))
            .ifPresent(it -> created.computeIfAbsent(it, _ -> new ArrayList<>()).add(docId));
      }
    }
    return batch;
  }

  /** Fetches the missing commits of any number of documents. */
  private CompletionStage<Void> fetchEach(
      PeerId peer, CollectionVersion collection, List<DocId> docIds) {
    if (docIds.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    int end = Math.min(WrittenDocuments.DOCUMENTS_MAX, docIds.size());
    return missing(peer, collection, docIds.subList(0, end))
        .thenComposeAsync(commits -> commitReturn.fetch(peer, commits), workers)
        .thenComposeAsync(
            hasAll -> fetchEach(peer, collection, docIds.subList(end, docIds.size())), workers);
  }

  /** Returns whether no later attempt is needed. */
  private CompletionStage<Boolean> examine(
      PeerId peer, CollectionVersion collection, List<Problem> lost) {
    List<DocId> docIds = lost.stream().map(it -> new DocId(it.docId())).distinct().toList();
    return missing(peer, collection, docIds)
        .thenComposeAsync(
            commits ->
                commits.isEmpty()
                    ? CompletableFuture.completedFuture(true)
                    : fetchAll(peer, collection, commits),
            workers)
        .thenApply(hasAll -> {
          if (hasAll) {
            examined.addAll(lost);
          }
          return hasAll;
        });
  }

  /**
   * Fetches the commits of the listed documents after the others, because their problems make an
   * interrupted attempt start again. A second pass finds the writes that have lost in the meantime,
   * for which the list had no room.
   */
  private CompletionStage<Boolean> fetchAll(
      PeerId peer, CollectionVersion collection, List<SentCommit> listed) {
    Set<DocId> skipped = listed.stream().map(SentCommit::docId).collect(Collectors.toSet());
    return fetchFrom(ChainHeads.COLLECTION, peer, collection, skipped)
        .thenComposeAsync(done -> commitReturn.fetch(peer, listed), workers)
        .thenComposeAsync(
            hasAll ->
                fetchFrom(ChainHeads.COLLECTION, peer, collection, skipped)
                    .thenApply(done -> hasAll),
            workers);
  }

  /** Fetches the missing commits of the stored documents from a DocID on. */
  private CompletionStage<Void> fetchFrom(
      DocId from, PeerId peer, CollectionVersion collection, Set<DocId> skipped) {
    int max = WrittenDocuments.DOCUMENTS_MAX;
    List<DocId> page = new ArrayList<>();
    try (Transaction transaction = database.begin(true)) {
      transaction
          .commits()
          .scanHeads(
              collection,
              from,
              null,
              (docId, heads) -> skipped.contains(docId) || (page.add(docId) && page.size() <= max));
    }
    if (page.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return fetchEach(peer, collection, page.subList(0, Math.min(max, page.size())))
        .thenComposeAsync(
            done ->
                page.size() > max
                    ? fetchFrom(page.get(max), peer, collection, skipped)
                    : CompletableFuture.<Void>completedFuture(null),
            workers);
  }

  /** Returns this node's last commits in some documents that it had lost. */
  private CompletionStage<List<SentCommit>> missing(
      PeerId peer, CollectionVersion collection, List<DocId> docIds) {
    String id = collection.collectionId();
    return new KeeperClient(host)
        .send(
            new PeerAddresses(peer, List.of()),
            new KeeperRequest.Listing(id, Sharing.UNFILTERED, ChainHeads.COLLECTION, docIds))
        .thenApply(WrittenDocuments::decode)
        .thenComposeAsync(
            page -> askAboutUnlisted(peer, collection, docIds, page).thenApply(done -> page),
            workers)
        .thenApplyAsync(
            page -> {
              List<SentCommit> commits = new ArrayList<>();
              try (Transaction transaction = database.begin(true)) {
                for (ChainHeads chain : page.documents()) {
                  int before = commits.size();
                  chain.heads().stream()
                      .filter(cid -> isEarlier(transaction, collection, chain.docId(), cid))
                      .forEach(cid ->
                          commits.add(new SentCommit(id, collection.name(), chain.docId(), cid)));
                  if (commits.size() > before
                      || hasReturned(transaction, collection, chain.docId())) {
                    warnIfForgotten(transaction, collection, chain.docId());
                  }
                }
              }
              return commits;
            },
            workers);
  }

  /** Returns whether a listed commit is missing, or has returned by a flow after a creation. */
  private boolean isEarlier(
      Transaction transaction, CollectionVersion collection, DocId docId, Cid cid) {
    LogEntry entry = transaction.commits().entry(cid).orElse(null);
    return entry == null
        || (entry.kind() == LogEntry.Kind.DOCUMENT
            && !OwnCommits.isOwn(entry)
            && commitReturn.lostWrites().self().equals(entry.signer())
            && mayBeRecreated(transaction, collection, docId));
  }

  private static boolean mayBeRecreated(
      Transaction transaction, CollectionVersion collection, DocId docId) {
    return transaction
        .commits()
        .tip(collection, docId)
        .filter(tip -> mayBeRecreated(transaction, collection, tip.heads()))
        .isPresent();
  }

  /** Returns whether earlier commits have returned, which a repeated write may follow by now. */
  private boolean hasReturned(Transaction transaction, CollectionVersion collection, DocId docId) {
    var own = new OwnCommits(transaction.commits());
    String self = commitReturn.lostWrites().self();
    return transaction.commits().tip(collection, docId).stream()
        .flatMap(tip -> tip.heads().stream())
        .anyMatch(head -> own.hasReceived(head, position(transaction), self));
  }

  /** A peer that has evicted a key ignores a new document that equals its earlier commits. */
  private CompletionStage<Void> askAboutUnlisted(
      PeerId peer, CollectionVersion collection, List<DocId> docIds, WrittenDocuments page) {
    Set<DocId> listed =
        page.documents().stream().map(ChainHeads::docId).collect(Collectors.toSet());
    List<DocId> unlisted =
        database.read(transaction ->
            page.hasEvicted() && hasExpiredKeys(transaction, collection)
                ? docIds.stream()
                    .filter(
                        it -> !listed.contains(it) && mayBeRecreated(transaction, collection, it))
                    .toList()
                : List.of());
    return warnings.askAboutEvicted(peer, collection, unlisted, workers);
  }
}
