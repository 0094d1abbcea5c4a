package io.defradb.db.merge;

import io.defradb.db.BlockMerger;
import io.defradb.db.Catalog;
import io.defradb.db.CommitAccess;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.LocalState;
import io.defradb.db.MergeOutcome;
import io.defradb.db.MergeOutcome.Refusal;
import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the merging of commits received from peers into the local database on worker threads.
 * Merges of one document run one after another, as do those of one branchable collection; all
 * others run in parallel. The outcome of a merge is stored: either the applied commits, or the
 * received blocks with a {@link PendingCommit} that names what is missing. Thread-safe.
 */
public final class MergeQueue {
  private static final int COMMITS_PER_TRANSACTION = 500;
  private static final int REFUSED_MAX = 10_000;

  private final Database database;
  private final InstantSource clock;
  private final String self;
  private final DeliveryCheck deliveries;

  private final DeliveryRules rules;

  private final RightsGuard guard;
  private final DocumentQueues queues;

  /**
   * Write-locked while pending blocks are deleted, because commits acknowledged meanwhile may need
   * them.
   */
  private final ReadWriteLock cleanupLock = new ReentrantReadWriteLock();

  /** Commits that can never be applied, with the ID of the collection they were received for. */
  private final Map<Cid, String> refused = new ConcurrentHashMap<>();

  /**
   * Creates a queue for a node that signs nothing.
   *
   * @param queuedMax maximum number of waiting and running merges; further ones fail with BUSY
   */
  public MergeQueue(Database database, Executor workers, InstantSource clock, int queuedMax) {
    this(database, workers, clock, queuedMax, "");
  }

  /**
   * Creates a queue.
   *
   * @param self the node's DID, whose commits are always accepted; empty if it signs nothing
   */
  public MergeQueue(
      Database database, Executor workers, InstantSource clock, int queuedMax, String self) {
    this(database, workers, clock, queuedMax, self, DeliveryRules.NONE, RightsGuard.NONE);
  }

  /** Creates a queue that accepts only the commits that {@code rules} admit. */
  public MergeQueue(
      Database database,
      Executor workers,
      InstantSource clock,
      int queuedMax,
      String self,
      DeliveryRules rules) {
    this(database, workers, clock, queuedMax, self, rules, RightsGuard.NONE);
  }

  /** Creates a queue that obtains the rights of protected documents through {@code guard}. */
  public MergeQueue(
      Database database,
      Executor workers,
      InstantSource clock,
      int queuedMax,
      String self,
      DeliveryRules rules,
      RightsGuard guard) {
    this.guard = guard;
    this.deliveries = new DeliveryCheck(rules);
    this.self = self;
    this.database = database;
    this.rules = rules;
    this.clock = clock;
    this.queues = new DocumentQueues(workers, queuedMax);
  }

  /** Returns the check that every merged commit passes. */
  public DeliveryCheck deliveries() {
    return deliveries;
  }

  /**
   * Queues a merge. The future completes on a worker after the outcome is stored. It fails with a
   * {@link DefraException}: BUSY, COLLECTION_NOT_FOUND, NOT_ADMITTED, STORAGE_FULL, or an error of
   * a commit that is invalid and can never be applied.
   */
  public CompletableFuture<MergeOutcome> submit(MergeRequest request) {
    String queueKey;
    try (Transaction transaction = database.begin(true)) {
      queueKey = queueKey(transaction, request);
    } catch (DefraException e) {
      return CompletableFuture.failedFuture(e);
    }
    return guard.merge(request, check -> queues.submit(queueKey, () -> merge(request, check)));
  }

  private static String queueKey(Transaction transaction, MergeRequest request) {
    CollectionVersion collection = collection(transaction.catalog(), request.collectionId());
    return collection.isBranchable() || request.docId() == null
        ? collection.collectionId()
        : request.docId().text();
  }

  /**
   * Queues merges of one peer, which share a transaction where possible, with the checks of {@link
   * #submit}. Only applied commits and those that wait for keys are stored. An outcome is empty
   * after an error; {@link #submit} reports it. The future completes after the outcomes are stored.
   */
  public CompletableFuture<List<Optional<MergeOutcome>>> attemptAll(List<MergeRequest> requests) {
    return guard.prepare(requests).thenCompose(checks -> attemptAll(requests, checks));
  }

  private CompletableFuture<List<Optional<MergeOutcome>>> attemptAll(
      List<MergeRequest> requests, Function<MergeRequest, RightsGuard.Check> checks) {
    List<Map.Entry<String, MergeRequest>> keyed = new ArrayList<>();
    try (Transaction transaction = database.begin(true)) {
      for (MergeRequest request : requests) {
        try {
          keyed.add(Map.entry(queueKey(transaction, request), request));
        } catch (DefraException unknownCollection) {
          keyed.add(Map.entry(request.cid().toString(), request)); // the attempt fails, too
        }
      }
    }
    List<CompletableFuture<Optional<MergeOutcome>>> outcomes =
        queues.submitAll(
            keyed,
            Map.Entry::getKey,
            group -> attempt(group.stream().map(Map.Entry::getValue).toList(), checks));
    return CompletableFuture.allOf(outcomes.toArray(CompletableFuture[]::new))
        .handle(
            (done, failure) ->
                outcomes.stream()
                    .map(one -> one.exceptionally(busy -> Optional.empty()).join())
                    .toList());
  }

  /** Merges commits of one peer together. After an error it halves them to isolate the cause. */
  private List<Optional<MergeOutcome>> attempt(
      List<MergeRequest> requests, Function<MergeRequest, RightsGuard.Check> checks) {
    try {
      return attemptOnce(requests, checks);
    } catch (DefraException failure) {
      if (requests.size() == 1) {
        return List.of(Optional.empty());
      }
      int half = requests.size() / 2;
      List<Optional<MergeOutcome>> outcomes =
          new ArrayList<>(attempt(requests.subList(0, half), checks));
      outcomes.addAll(attempt(requests.subList(half, requests.size()), checks));
      return outcomes;
    }
  }

  private List<Optional<MergeOutcome>> attemptOnce(
      List<MergeRequest> requests, Function<MergeRequest, RightsGuard.Check> checks) {
    List<Optional<MergeOutcome>> outcomes = new ArrayList<>();
    // A commit that this check rejects is submitted again, and counted then.
    var uncounted = new DeliveryCheck(new CachedDeliveryRules(rules));
    cleanupLock.readLock().lock();
    try (Transaction transaction = database.begin(new Origin.Remote(requests.get(0).peerId()))) {
      for (MergeRequest request : requests) {
        RightsGuard.Check check = checks.apply(request);
        var rights = new DocumentCommitAuthorizer(transaction, self, request, check);
        MergeOutcome outcome = merge(request, request.cid(), transaction, rights, uncounted);
        check.beforeCommit();
        if (outcome instanceof MergeOutcome.Applied
            || outcome instanceof MergeOutcome.MissingKeys) {
          storeOutcome(request, request.cid(), transaction, outcome);
        }
        outcomes.add(Optional.of(outcome));
      }
      transaction.commit();
      return outcomes;
    } finally {
      cleanupLock.readLock().unlock();
    }
  }

  private MergeOutcome merge(MergeRequest request, RightsGuard.Check check) {
    Deque<Cid> left = new ArrayDeque<>(List.of(request.cid()));
    List<Refusal> refusals = new ArrayList<>();
    boolean isAuthorized = false;
    int commits = 0;
    while (true) {
      Cid tip = left.getFirst();
      boolean isFree = isAuthorized;
      Step step = ConflictRetry.OWN.run(() -> mergeOnce(request, tip, isFree, check));
      MergeOutcome outcome = step.outcome;
      if (outcome instanceof MergeOutcome.Refused refused) {
        refusals.addAll(refused.refusals());
        outcome = refused.others();
      }
      if (!(outcome instanceof MergeOutcome.Applied applied)) {
        return outcome;
      }
      isAuthorized |= step.isAuthorized && tip.equals(request.cid());
      commits += applied.commits();
      left.removeFirst();
      for (int i = applied.left().size() - 1; i >= 0; i--) {
        left.addFirst(applied.left().get(i));
      }
      if (left.isEmpty()) {
        var all = new MergeOutcome.Applied(commits, List.of(), applied.violations());
        return refusals.isEmpty() ? all : new MergeOutcome.Refused(all, refusals);
      }
    }
  }

  /**
   * The result of one transaction.
   *
   * @param isAuthorized whether the rights of the commit's author were checked
   */
  private record Step(MergeOutcome outcome, boolean isAuthorized) {}

  /**
   * Merges one commit in its own transaction.
   *
   * @param isFree whether every commit may be applied
   */
  private Step mergeOnce(MergeRequest request, Cid tip, boolean isFree, RightsGuard.Check check) {
    cleanupLock.readLock().lock();
    try (Transaction transaction = database.begin(new Origin.Remote(request.peerId()))) {
      var rights = new DocumentCommitAuthorizer(transaction, self, request, check);
      MergeOutcome outcome = merge(request, tip, transaction, isFree ? null : rights, deliveries);
      check.beforeCommit();
      storeOutcome(request, tip, transaction, outcome);
      transaction.commit();
      return new Step(outcome, rights.isAsked());
    } catch (DefraException e) {
      if (e.code() == ErrorCode.COLLECTION_NOT_FOUND) {
        keep(request); // gossip announces it once, and the schema version may come later
      } else if (e.code() == ErrorCode.NOT_ADMITTED) {
        refuse(request.cid(), request.collectionId()); // the peer still has its blocks
      }
      throw e;
    } finally {
      cleanupLock.readLock().unlock();
    }
  }

  /**
   * Merges one commit in the given transaction.
   *
   * @param tip the request's commit, or one below it
   * @param rights {@code null}: every commit may be applied
   */
  private MergeOutcome merge(
      MergeRequest request,
      Cid tip,
      Transaction transaction,
      @Nullable DocumentCommitAuthorizer rights,
      DeliveryCheck check) {
    BlockMerger merger = transaction.merger();
    CollectionVersion collection = collection(transaction.catalog(), request.collectionId());
    check.requireReceived(request.peerId(), collection);
    check.guard(merger, request, transaction.catalog());
    if (request.docId() != null && !request.fetched().containsKey(tip)) {
      merger.select(collection.collectionId(), request.docId());
    }
    return rights == null
        ? merger.merge(collection, tip, request.fetched(), COMMITS_PER_TRANSACTION)
        : merger.merge(collection, tip, request.fetched(), COMMITS_PER_TRANSACTION, rights);
  }

  /** Updates the pending commits after a merge. */
  private void storeOutcome(
      MergeRequest request, Cid tip, Transaction transaction, MergeOutcome outcome) {
    CollectionVersion collection = collection(transaction.catalog(), request.collectionId());
    if (outcome instanceof MergeOutcome.Applied applied) {
      if (applied.isComplete() && tip.equals(request.cid())) {
        for (PendingCommit.Reason reason : PendingCommit.Reason.values()) {
          PendingCommitStore.remove(transaction.local(), reason, request.docId(), request.cid());
        }
      }
    } else if (outcome instanceof MergeOutcome.MissingBlocks missing) {
      storePending(request, collection, PendingCommit.Reason.BLOCKS, missing.blocks(), transaction);
    } else if (outcome instanceof MergeOutcome.MissingKeys missing) {
      storePending(request, collection, PendingCommit.Reason.KEYS, missing.keys(), transaction);
    } else if (outcome instanceof MergeOutcome.Refused) {
      giveUp(request, collection, transaction);
    }
  }

  /**
   * Gives up a rejected commit; the next {@link #expirePendingCommits} deletes its stored blocks.
   */
  private void giveUp(MergeRequest request, CollectionVersion collection, Transaction transaction) {
    LocalState local = transaction.local();
    if (PendingCommitStore.find(local, PendingCommit.Reason.KEYS, request.docId(), request.cid())
        .isPresent()) {
      storePending(request, collection, PendingCommit.Reason.BLOCKS, Set.of(), transaction);
      PendingCommitStore.remove(local, PendingCommit.Reason.KEYS, request.docId(), request.cid());
    }
    refuse(request.cid(), collection.collectionId());
  }

  private void storePending(
      MergeRequest request,
      CollectionVersion collection,
      PendingCommit.Reason reason,
      Set<Cid> missing,
      Transaction transaction) {
    request.fetched().forEach(transaction.merger()::keep);
    LocalState local = transaction.local();
    Cid cid = request.cid();
    DocId docId = request.docId();
    if (reason == PendingCommit.Reason.KEYS) { // a complete commit names its own document
      docId = CommitAccess.docId(transaction.commits().block(cid).orElseThrow().delta());
      PendingCommitStore.remove(local, PendingCommit.Reason.BLOCKS, docId, cid);
    }
    Instant since =
        PendingCommitStore.find(local, reason, docId, cid)
            .map(PendingCommit::since)
            .orElse(clock.instant());
    String collectionId = collection.collectionId();
    boolean isTrusted = request.assumedAuthor().isTrusted();
    PendingCommitStore.put(
        local,
        new PendingCommit(
            cid, collectionId, docId, request.peerId(), reason, missing, since, isTrusted));
  }

  /**
   * Stores fetched blocks of a commit that cannot be merged yet; more of them may follow. Also
   * stores a {@link PendingCommit}, by which the commit is found again after an interruption.
   */
  public void keep(MergeRequest request) {
    cleanupLock.readLock().lock(); // else the commit could be deleted, and its blocks would remain
    try {
      ConflictRetry.OWN.execute(() -> storeOnce(request));
    } finally {
      cleanupLock.readLock().unlock();
    }
  }

  private static boolean isErased(MergeRequest request, Transaction transaction) {
    String id =
        transaction
            .catalog()
            .byVersionId(request.collectionId())
            .map(CollectionVersion::collectionId)
            .orElse(request.collectionId());
    return request.docId() != null
        && transaction.markers().erasedAt(id, request.docId()).isPresent();
  }

  private void storeOnce(MergeRequest request) {
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      LocalState local = transaction.local();
      if (isErased(request, transaction)) {
        return;
      }
      if (PendingCommitStore.find(
              local, PendingCommit.Reason.BLOCKS, request.docId(), request.cid())
          .isPresent()) {
        request.fetched().forEach(transaction.merger()::keep);
      } else {
        CollectionVersion collection = collection(transaction.catalog(), request.collectionId());
        storePending(request, collection, PendingCommit.Reason.BLOCKS, Set.of(), transaction);
      }
      transaction.commit();
    }
  }

  /**
   * Records that a commit can never be applied to that collection; the next {@link
   * #expirePendingCommits} deletes it.
   */
  public void refuse(Cid cid, String collectionId) {
    if (refused.size() < REFUSED_MAX) { // otherwise it is retried and rejected again
      refused.put(cid, collectionId);
    }
  }

  /**
   * Deletes commits that wait for blocks, with their stored blocks: the rejected ones, and the
   * oldest beyond {@code max}. Commits announced by gossip can wait indefinitely, for example for
   * blocks of a protected document. Pushed commits are not lost: they were not acknowledged, so the
   * peer sends them again. Commits that wait for keys were acknowledged and are never deleted.
   *
   * @return number of deleted commits
   */
  public int expirePendingCommits(int max) {
    List<PendingCommit> pending =
        new ArrayList<>(pendingCommits(PendingCommit.Reason.BLOCKS, null, Integer.MAX_VALUE));
    pending.sort(Comparator.comparing(PendingCommit::since));
    List<Cid> expired = new ArrayList<>();
    for (int i = 0; i < pending.size(); i++) {
      PendingCommit pendingCommit = pending.get(i);
      if (i < pending.size() - max
          || pendingCommit.collectionId().equals(refused.get(pendingCommit.cid()))) {
        expired.add(pendingCommit.cid());
      }
    }
    refused.clear();
    if (!expired.isEmpty()) {
      cleanupLock.writeLock().lock();
      try {
        new PendingBlockCleaner(database).forget(expired);
      } finally {
        cleanupLock.writeLock().unlock();
      }
    }
    return expired.size();
  }

  /**
   * Returns at most {@code max} pending commits with that reason, in a stable order.
   *
   * @param last the commit to continue after; {@code null}: from the beginning
   */
  public List<PendingCommit> pendingCommits(
      PendingCommit.Reason reason, @Nullable PendingCommit last, int max) {
    try (Transaction transaction = database.begin(true)) {
      return PendingCommitStore.list(transaction.local(), reason, last, max);
    }
  }

  /**
   * Returns at most {@code max} commits of a document that wait only for keys: all blocks below
   * them are stored.
   *
   * @param docId {@code null}: commits of collections' own chains
   */
  public List<Cid> waitingForKeys(@Nullable DocId docId, int max) {
    try (Transaction transaction = database.begin(true)) {
      return PendingCommitStore.ofKeys(transaction.local(), docId, max).stream()
          .map(PendingCommit::cid)
          .toList();
    }
  }

  /** Returns whether one of the missing keys has arrived, so that a retry is useful. */
  public boolean hasKeyOf(PendingCommit pendingCommit) {
    try (Transaction transaction = database.begin(true)) {
      BlockMerger merger = transaction.merger();
      return pendingCommit.missing().stream().anyMatch(key -> merger.key(key) != null);
    }
  }

  /** Returns all pending commits at once; {@link #countPendingCommits} returns their number. */
  public List<PendingCommit> pendingCommits() {
    List<PendingCommit> pending = new ArrayList<>();
    for (PendingCommit.Reason reason : PendingCommit.Reason.values()) {
      pending.addAll(pendingCommits(reason, null, Integer.MAX_VALUE));
    }
    return pending;
  }

  public int countPendingCommits() {
    try (Transaction transaction = database.begin(true)) {
      return transaction.local().count(LocalState.Space.MERGE_WANT, new byte[0]);
    }
  }

  /**
   * Returns the collection's active version.
   *
   * @param id the collection's ID, or that of one of its versions, which the Go node may send
   */
  public static CollectionVersion collection(Catalog catalog, String id) {
    CollectionVersion known = catalog.byVersionId(id).orElse(null);
    String collectionId = known == null ? id : known.collectionId();
    return catalog
        .activeById(collectionId)
        .or(() -> Optional.ofNullable(catalog.isRemoved(collectionId) ? null : known))
        .orElseThrow(
            () ->
                new DefraException(
                    ErrorCode.COLLECTION_NOT_FOUND, "collection not found", "CollectionID", id));
  }
}
