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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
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
  private final Executor workers;
  private final InstantSource clock;
  private final int queuedMax;
  private final String self;
  private final Map<String, Queue<Task>> queues = new HashMap<>();

  /**
   * Write-locked while pending blocks are deleted, because commits acknowledged meanwhile may need
   * them.
   */
  private final ReadWriteLock cleanupLock = new ReentrantReadWriteLock();

  /** Commits that can never be applied, with the ID of the collection they were received for. */
  private final Map<Cid, String> refused = new ConcurrentHashMap<>();

  private int queued;

  private record Task(MergeRequest request, CompletableFuture<MergeOutcome> answer) {}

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
    this.self = self;
    this.database = database;
    this.workers = workers;
    this.clock = clock;
    this.queuedMax = queuedMax;
  }

  /**
   * Queues a merge. The future completes on a worker after the outcome is stored. It fails with a
   * {@link DefraException}: BUSY, COLLECTION_NOT_FOUND, STORAGE_FULL, or an error of a commit that
   * is invalid and can never be applied.
   */
  public CompletableFuture<MergeOutcome> submit(MergeRequest request) {
    var task = new Task(request, new CompletableFuture<>());
    String queueKey;
    try {
      queueKey = queueKey(request);
    } catch (DefraException e) {
      task.answer.completeExceptionally(e);
      return task.answer;
    }
    Queue<Task> opened;
    synchronized (queues) {
      if (queued >= queuedMax) {
        task.answer.completeExceptionally(
            new DefraException(ErrorCode.BUSY, "too many merges are waiting", "Max", queuedMax));
        return task.answer;
      }
      queued++;
      Queue<Task> waiting = queues.get(queueKey);
      if (waiting != null) {
        waiting.add(task);
        return task.answer;
      }
      opened = new ArrayDeque<>(List.of(task));
      queues.put(queueKey, opened);
    }
    start(queueKey, opened);
    return task.answer;
  }

  private String queueKey(MergeRequest request) {
    try (Transaction transaction = database.begin(true)) {
      CollectionVersion collection = collection(transaction.catalog(), request.collectionId());
      return collection.isBranchable() || request.docId() == null
          ? collection.collectionId()
          : request.docId().text();
    }
  }

  /**
   * Submits a document's queue to the workers. If they reject it, all its tasks fail, because
   * nothing would start them later.
   */
  private void start(String queueKey, Queue<Task> waiting) {
    try {
      workers.execute(() -> run(queueKey, waiting));
    } catch (RejectedExecutionException full) {
      List<Task> refused;
      synchronized (queues) {
        refused = List.copyOf(waiting);
        queued -= refused.size();
        queues.remove(queueKey);
      }
      var busy = new DefraException(ErrorCode.BUSY, "too many merges are waiting", full);
      refused.forEach(task -> task.answer.completeExceptionally(busy));
    }
  }

  /** Runs one merge, then submits the next one as a separate task, so that documents take turns. */
  private void run(String queueKey, Queue<Task> waiting) {
    Task task;
    synchronized (queues) {
      task = waiting.element();
    }
    MergeOutcome outcome = null;
    Throwable failure = null;
    try {
      outcome = merge(task.request);
    } catch (RuntimeException | Error e) {
      failure = e;
    }
    boolean isMore;
    synchronized (queues) {
      queued--;
      waiting.remove();
      isMore = !waiting.isEmpty();
      if (!isMore) {
        queues.remove(queueKey);
      }
    }
    if (isMore) {
      start(queueKey, waiting);
    }
    if (failure == null) {
      task.answer.complete(outcome);
    } else {
      task.answer.completeExceptionally(failure);
    }
  }

  private MergeOutcome merge(MergeRequest request) {
    Deque<Cid> left = new ArrayDeque<>(List.of(request.cid()));
    List<Refusal> refusals = new ArrayList<>();
    boolean isAuthorized = false;
    int commits = 0;
    while (true) {
      Cid tip = left.getFirst();
      boolean isFree = isAuthorized;
      Step step = ConflictRetry.OWN.run(() -> mergeOnce(request, tip, isFree));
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
  private Step mergeOnce(MergeRequest request, Cid tip, boolean isFree) {
    cleanupLock.readLock().lock();
    try (Transaction transaction = database.begin(new Origin.Remote(request.peerId()))) {
      var rights = new DocumentCommitAuthorizer(transaction.access(), self, request);
      MergeOutcome outcome = merge(request, tip, transaction, isFree ? null : rights);
      transaction.commit();
      return new Step(outcome, rights.isAsked());
    } catch (DefraException e) {
      if (e.code() == ErrorCode.COLLECTION_NOT_FOUND) {
        keep(request); // gossip announces it once, and the schema version may come later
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
      @Nullable DocumentCommitAuthorizer rights) {
    BlockMerger merger = transaction.merger();
    CollectionVersion collection = collection(transaction.catalog(), request.collectionId());
    MergeOutcome outcome =
        rights == null
            ? merger.merge(collection, tip, request.fetched(), COMMITS_PER_TRANSACTION)
            : merger.merge(collection, tip, request.fetched(), COMMITS_PER_TRANSACTION, rights);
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
    return outcome;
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

  private void storeOnce(MergeRequest request) {
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      LocalState local = transaction.local();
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
