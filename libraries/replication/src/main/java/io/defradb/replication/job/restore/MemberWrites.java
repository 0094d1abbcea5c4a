package io.defradb.replication.job.restore;

import io.defradb.db.CommitReader;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Cure;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.log.ByteSource;
import io.defradb.db.log.Conflict;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.LogBatch;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.gate.Members;
import io.defradb.replication.gate.problem.CureCheck;
import io.defradb.replication.gate.reader.SentCommit;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Finds the writes of a fleet's member that its lost commits have displaced after a restore. A hub
 * cannot ask its devices for the commits that it has lost, because they may be offline for months.
 * A device asks its hubs, but they may have been restored too. Other members return these commits
 * like any others, so the node finds them in its log by their signatures, and passes them to {@link
 * LostWrites}. A hub also passes them to {@link ReturnedDeletions}, and warns of a write that stays
 * displaced or that {@link ReplacedWrites} finds. Thread-safe and non-blocking.
 */
public final class MemberWrites {
  private static final Duration DELAY = Duration.ofMillis(250);

  private final Database database;
  private final String self;
  private final RestorePoint restore;
  private final BooleanSupplier isHub;
  private final ReturnedDeletions deletions;
  private final LostWrites lostWrites;
  private final LostWrites deviceWrites;
  private final Supplier<Members> members;
  private final Task task;
  private volatile Consumer<Set<String>> onSigners = signers -> {};
  private volatile long position;

  /** The stored position; -1 = none. */
  private volatile long stored;

  /** Creates the job while the node starts. */
  public MemberWrites(
      Database database,
      String feedId,
      BooleanSupplier isHub,
      Supplier<Members> members,
      InstantSource clock,
      CommitRecovery recovery,
      LostWrites lostWrites,
      Scheduler scheduler) {
    this.database = database;
    this.self = lostWrites.self();
    this.isHub = isHub;
    this.members = members;
    this.deviceWrites = lostWrites;
    this.deletions = recovery.deletions();
    this.task = scheduler.task("Looking for displaced writes", Backoff.LOCAL, () -> run().now());
    long newest = database.read(transaction -> transaction.log().newestSeq());
    ByteSource in = database.read(it -> new RecoveryRecords(it.local()).member()).orElse(null);
    stored = in == null ? -1 : in.varint();
    position = in == null ? newest : Math.min(stored, newest);
    var start = new RestorePoint(feedId, newest, false, clock.instant());
    restore = in == null ? start : start.after(in, members.get());
    this.lostWrites = lostWrites.since(restore);
    if (in != null) {
      store(position);
    }
  }

  /** Sets the listener for the DIDs that have signed each part of the log. It must not block. */
  public void onSigners(Consumer<Set<String>> listener) {
    onSigners = listener;
  }

  /**
   * Examines the new entries of a member's log soon. Call it periodically and when the log grows.
   */
  public void request() {
    if (isHub.getAsBoolean() || !members.get().members().isEmpty()) {
      task.request(DELAY);
    }
  }

  private Outcome run() {
    List<Received> found = new ArrayList<>();
    List<LogEntry> candidates = new ArrayList<>();
    Set<String> signers = new LinkedHashSet<>();
    LogBatch batch;
    try (Transaction transaction = database.begin(true)) {
      batch = LogBatch.read(transaction, position);
      for (LogEntry entry : batch.entries()) {
        Optional.ofNullable(entry.signer()).ifPresent(signers::add);
        read(entry, transaction).ifPresent(found::add);
        if (ReplacedWrites.mayConcern(entry, self)) {
          candidates.add(entry);
        }
      }
    }
    Map<DocId, Received> lastReturned = new LinkedHashMap<>();
    found.stream().filter(Received::isReturned).forEach(it -> lastReturned.put(it.docId, it));
    if (isHub.getAsBoolean()) {
      onSigners.accept(signers);
      lastReturned.values().forEach(it -> repeatLost(lostWrites, it));
      reportLosses(found, candidates);
    } else {
      for (Received commit : lastReturned.values()) {
        repeatLost(deviceWrites, commit);
        OneWayLosses.resolve(database, commit.collection, List.of(commit.docId));
      }
    }
    position = batch.lastSeq();
    if (!found.isEmpty()
        || !candidates.isEmpty()
        || stored < 0
        || position - stored >= LogBatch.ENTRIES_MAX) {
      store(position);
    }
    return batch.isFull() ? Outcome.AGAIN : Outcome.DONE;
  }

  private void reportLosses(List<Received> found, List<LogEntry> candidates) {
    found.stream().filter(Received::isReturned).forEach(this::recordDeletion);
    found.forEach(this::warnOfDisplaced);
    database
        .read(transaction -> new ReplacedWrites(transaction, self, restore.seq()).find(candidates))
        .forEach(it -> lostWrites.warn(it.collection(), it.docId(), it.detail(), Cure.NONE));
  }

  /**
   * A received commit that concerns this node's writes.
   *
   * @param isReturned whether this node has signed it
   * @param displaced the fields in which a write of this node has lost against it, by a restore
   */
  private record Received(
      CollectionVersion collection,
      DocId docId,
      Cid cid,
      String peerId,
      boolean isReturned,
      List<String> displaced) {}

  private Optional<Received> read(LogEntry entry, Transaction transaction) {
    if (entry.kind() != LogEntry.Kind.DOCUMENT
        || !(entry.origin() instanceof Origin.Remote remote)) {
      return Optional.empty();
    }
    boolean isReturned = self.equals(entry.signer());
    List<String> displaced =
        entry.conflicts().stream()
            .filter(it -> it.isWon() && isLostByRestore(it.other(), entry, transaction.commits()))
            .map(Conflict::field)
            .toList();
    if (!isReturned && displaced.isEmpty()) {
      return Optional.empty();
    }
    return LoggedCollection.active(transaction, entry)
        .map(collection ->
            new Received(
                collection,
                Objects.requireNonNull(entry.docId()),
                Objects.requireNonNull(entry.cid()),
                remote.peerId(),
                isReturned,
                displaced));
  }

  /**
   * Returns whether a commit is this node's, and the winner is or follows a returned commit. An
   * unsigned winner may be a returned commit, too.
   */
  private boolean isLostByRestore(Cid loser, LogEntry winner, CommitReader commits) {
    Cid head = Objects.requireNonNull(winner.cid());
    return commits
        .entry(loser)
        .filter(OwnCommits::isOwn)
        .filter(own ->
            winner.signer() == null || new OwnCommits(commits).hasReceived(head, own.seq(), self))
        .isPresent();
  }

  private static void repeatLost(LostWrites writes, Received commit) {
    CollectionVersion collection = commit.collection;
    writes
        .repeat(collection, commit.docId, commit.cid)
        .ifPresent(problem ->
            writes.warn(collection.name(), commit.docId.text(), problem.detail(), Cure.NONE));
  }

  private void recordDeletion(Received commit) {
    CollectionVersion collection = commit.collection;
    deletions.recordLosses(
        PeerId.parse(commit.peerId),
        List.of(
            new SentCommit(
                collection.collectionId(), collection.name(), commit.docId, commit.cid)));
  }

  /** Omits protected fields, because the winner of a conflict depends on the values. */
  private void warnOfDisplaced(Received commit) {
    for (String field : commit.displaced) {
      var cure = new Cure(Cure.Kind.REWRITTEN, field);
      if (!commit.collection.isSecret(field)
          && !database.read(
              it -> CureCheck.of(cure).hasHappened(it, commit.collection.name(), commit.docId))) {
        lostWrites.warn(
            commit.collection.name(),
            commit.docId.text(),
            "a write of this hub did not win against a concurrent commit. Write the value again if"
                + " it is needed. Field: "
                + field,
            cure);
      }
    }
  }

  /** Stores the position, unless the disk is full. The next start then reads more entries. */
  private void store(long seq) {
    try {
      ConflictRetry.OWN.commit(
          database, it -> new RecoveryRecords(it.local()).setMember(seq, restore));
      stored = seq;
    } catch (DefraException failure) {
      if (failure.code() != ErrorCode.STORAGE_FULL) {
        throw failure;
      }
    }
  }
}
