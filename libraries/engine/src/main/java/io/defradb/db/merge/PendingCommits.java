package io.defradb.db.merge;

import io.defradb.db.BlockMerger;
import io.defradb.db.CommitAccess;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.MergeOutcome;
import io.defradb.db.Transaction;
import io.defradb.db.local.LocalState;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the commits from peers that wait for blocks or encryption keys, with their blocks.
 * Thread-safe.
 */
public final class PendingCommits {
  private static final int REFUSED_MAX = 10_000;

  private final Database database;
  private final InstantSource clock;
  private final KeyWaitLimiter limiter;
  private final int trackedBlocks;

  /**
   * Write-locked while pending blocks are deleted, because commits acknowledged meanwhile may need
   * them.
   */
  private final ReadWriteLock cleanupLock = new ReentrantReadWriteLock();

  /** Commits that can never be applied, with the ID of the collection they were received for. */
  private final Map<Cid, String> refused = new ConcurrentHashMap<>();

  PendingCommits(Database database, InstantSource clock, MergeLimits limits) {
    this.database = database;
    this.clock = clock;
    this.trackedBlocks = limits.memory().trackedBlocks();
    this.limiter = new KeyWaitLimiter(database, clock, limits);
  }

  /** Changes the pending commits in a transaction that merges commits of one peer. */
  final class Update implements AutoCloseable {
    private final KeyWaitLimiter.Reservations reservations;

    private Update(String peerId) {
      reservations = limiter.begin(peerId);
      cleanupLock.readLock().lock();
    }

    /** Stores the outcome of a request, and returns it unless the commit finds no room to wait. */
    MergeOutcome record(Transaction transaction, MergeRequest request, MergeOutcome outcome) {
      switch (outcome) {
        case MergeOutcome.Applied applied when applied.isComplete() -> {
          for (PendingCommit.Reason reason : PendingCommit.Reason.values()) {
            PendingCommitStore.remove(transaction.local(), reason, request.docId(), request.cid());
          }
        }
        case MergeOutcome.MissingBlocks(var blocks) ->
            store(transaction, request, PendingCommit.Reason.BLOCKS, blocks, 0);
        case MergeOutcome.MissingKeys missing -> {
          return awaitKeys(transaction, request, missing);
        }
        case MergeOutcome.Refused _ -> giveUp(transaction, request);
        case MergeOutcome.Applied _, MergeOutcome.KeyWaitFull _ -> {}
      }
      return outcome;
    }

    private MergeOutcome awaitKeys(
        Transaction transaction, MergeRequest request, MergeOutcome.MissingKeys missing) {
      Cid cid = request.cid();
      Bytes raw =
          request.fetched().containsKey(cid)
              ? request.fetched().get(cid)
              : transaction.commits().raw(cid);
      // A complete commit names its own document, whatever the peer has reported.
      DocId docId =
          CommitAccess.docId(transaction.merger().decode(cid, Objects.requireNonNull(raw)).delta());
      Optional<PendingCommit> before =
          PendingCommitStore.find(transaction.local(), PendingCommit.Reason.KEYS, docId, cid);
      if (before.isEmpty() && !reservations.tryAdd(missing.bytes())) {
        return new MergeOutcome.KeyWaitFull(missing.keys());
      }
      PendingCommitStore.remove(transaction.local(), PendingCommit.Reason.BLOCKS, docId, cid);
      long bytes = before.map(PendingCommit::bytes).orElse(missing.bytes());
      store(
          transaction, request.ofDocument(docId), PendingCommit.Reason.KEYS, missing.keys(), bytes);
      return missing;
    }

    @Override
    public void close() {
      cleanupLock.readLock().unlock();
      reservations.close();
    }
  }

  /** Begins an update. Open it before its transaction, and close it afterwards. */
  Update update(String peerId) {
    return new Update(peerId);
  }

  private void store(
      Transaction transaction,
      MergeRequest request,
      PendingCommit.Reason reason,
      Set<Cid> missing,
      long bytes) {
    String collectionId =
        MergeQueue.collection(transaction.catalog(), request.collectionId()).collectionId();
    request.fetched().forEach(transaction.merger()::keep);
    Instant since =
        PendingCommitStore.find(transaction.local(), reason, request.docId(), request.cid())
            .map(PendingCommit::since)
            .orElse(clock.instant());
    boolean isTrusted = request.assumedAuthor().isTrusted();
    PendingCommitStore.put(
        transaction.local(),
        new PendingCommit(
            request.cid(),
            collectionId,
            request.docId(),
            request.peerId(),
            reason,
            missing,
            since,
            isTrusted,
            bytes));
  }

  /** Gives up a rejected commit; the next {@link #expire} deletes its stored blocks. */
  private void giveUp(Transaction transaction, MergeRequest request) {
    LocalState local = transaction.local();
    if (PendingCommitStore.find(local, PendingCommit.Reason.KEYS, request.docId(), request.cid())
        .isPresent()) {
      store(transaction, request, PendingCommit.Reason.BLOCKS, Set.of(), 0);
      PendingCommitStore.remove(local, PendingCommit.Reason.KEYS, request.docId(), request.cid());
    }
    refuse(
        request.cid(),
        MergeQueue.collection(transaction.catalog(), request.collectionId()).collectionId());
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
      transaction.markRepeatable();
      LocalState local = transaction.local();
      if (isErased(request, transaction)) {
        return;
      }
      if (PendingCommitStore.find(
              local, PendingCommit.Reason.BLOCKS, request.docId(), request.cid())
          .isPresent()) {
        request.fetched().forEach(transaction.merger()::keep);
      } else {
        store(transaction, request, PendingCommit.Reason.BLOCKS, Set.of(), 0);
      }
      transaction.commit();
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

  /**
   * Records that a commit can never be applied to that collection; the next {@link #expire} deletes
   * it.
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
   * peer sends them again. Commits that wait for keys were acknowledged, so they are never deleted;
   * {@link MergeLimits} bounds them instead.
   *
   * @return number of deleted commits
   */
  public int expire(int max) {
    List<PendingCommit> pending =
        new ArrayList<>(list(PendingCommit.Reason.BLOCKS, null, Integer.MAX_VALUE));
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
        new PendingBlockCleaner(database, trackedBlocks).forget(expired);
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
  public List<PendingCommit> list(
      PendingCommit.Reason reason, @Nullable PendingCommit last, int max) {
    try (Transaction transaction = database.begin(true)) {
      return PendingCommitStore.list(transaction.local(), reason, last, max);
    }
  }

  /** Returns all pending commits at once. */
  public List<PendingCommit> all() {
    return Arrays.stream(PendingCommit.Reason.values())
        .flatMap(reason -> list(reason, null, Integer.MAX_VALUE).stream())
        .toList();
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

  public int count() {
    try (Transaction transaction = database.begin(true)) {
      return PendingCommitStore.count(transaction.local());
    }
  }
}
