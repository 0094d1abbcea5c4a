package io.defradb.replication.protocol.push;

import io.defradb.db.BlockMerger;
import io.defradb.db.Database;
import io.defradb.db.MergeOutcome;
import io.defradb.db.Transaction;
import io.defradb.db.account.Cure;
import io.defradb.db.account.Notice;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.log.LogEntry;
import io.defradb.db.merge.MergeQueue;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.gate.problem.CommitProblems;
import io.defradb.replication.gate.problem.ProblemLog;
import io.defradb.replication.gate.problem.PushFailures;
import io.defradb.replication.gate.problem.Warnings;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds, logs and counts the problems of commits that this node has received, by whichever way they
 * came. Thread-safe.
 */
final class ReceivedProblems {
  /** The problems with these causes name the commit that the received one has met. */
  private static final Set<Notice> CONFLICTS =
      Set.of(Notice.LOST_WRITE, Notice.DELETED_AT_PEER, Notice.EQUAL_DOCUMENT);

  private final Database database;
  private final Warnings warnings;
  private final PeerId self;
  private final Supplier<PeerRules> rules;
  private final ProblemLog log =
      new ProblemLog("A commit from a peer has a problem", System::nanoTime);

  ReceivedProblems(Database database, Warnings warnings, PeerId self, Supplier<PeerRules> rules) {
    this.self = self;
    this.rules = rules;
    this.warnings = warnings;
    this.database = database;
  }

  /** Returns the problems of a commit that is applied or waits for a key. Reads the store. */
  List<Problem> find(ReportedCommit commit, MergeOutcome outcome) {
    return database.read(transaction -> find(transaction, transaction.merger(), commit, outcome));
  }

  List<Problem> find(
      Transaction transaction, BlockMerger merger, ReportedCommit commit, MergeOutcome outcome) {
    if (outcome instanceof MergeOutcome.Applied applied && applied.isPlainCreation()) {
      return List.of();
    }
    var problems =
        new CommitProblems(
            transaction,
            merger,
            MergeQueue.collection(transaction.catalog(), commit.collectionId()));
    List<Problem> found =
        new ArrayList<>(problems.of(commit.docId(), commit.cid(), commit.owner()));
    if (outcome instanceof MergeOutcome.Applied applied) {
      applied.violations().forEach(violation -> found.add(problems.of(commit.docId(), violation)));
    }
    return found;
  }

  /**
   * Adds warnings to the status, and logs problems except lost writes, which are ordinary. A commit
   * that has arrived before the deletion of its document is no problem of this node.
   */
  void log(ReportedCommit commit, List<Problem> found) {
    List<Problem> problems = new ArrayList<>(found);
    problems.removeIf(
        it -> it.cause() == Notice.DELETED_AT_PEER && it.commit().equals(commit.cid().toString()));
    problems.removeIf(it -> isWithinOneMember(commit, it));
    problems.stream()
        .filter(problem -> problem.cause().isHarmless())
        .filter(problem -> !isConflictOfOthers(problem))
        .forEach(problem -> warn(problem, cure(problem)));
    problems.stream()
        .filter(problem -> problem.cause() != Notice.LOST_WRITE)
        .forEach(problem -> log.add(commit.owner(), problem));
  }

  /**
   * Warns of a write that has lost in a summary. No head is left by which the warning could end.
   */
  void warnOfSummarized(Problem lost) {
    if (!isDevice()) {
      warn(lost, Cure.NONE);
    }
  }

  boolean isDevice() {
    return rules.get().flows().hasFlows() && !rules.get().members().isHub(self);
  }

  /**
   * Returns whether a member has only met its own earlier commits, or those of a device that it
   * replaces. Its recovery repeats the writes that have lost, and reports the others.
   */
  private boolean isWithinOneMember(ReportedCommit commit, Problem problem) {
    boolean isKey = problem.cause() == Notice.EQUAL_DOCUMENT;
    if (!rules.get().flows().hasFlows() || !(isKey || problem.cause() == Notice.LOST_WRITE)) {
      return false;
    }
    try (Transaction transaction = database.begin(true)) {
      CollectionVersion collection =
          MergeQueue.collection(transaction.catalog(), commit.collectionId());
      if (!collection.identity().hasKey()) {
        return false;
      }
      if (isDevice()) {
        return rules.get().flows().onlySends(collection);
      }
      Optional<PeerId> author = author(transaction, commit.cid());
      Optional<PeerId> other = author(transaction, Cid.fromText(problem.commit()));
      return isKey
          && author.isPresent()
          && other.isPresent()
          && continues(author.get(), other.get());
    }
  }

  private Optional<PeerId> author(Transaction transaction, Cid cid) {
    return transaction
        .commits()
        .entry(cid)
        .map(LogEntry::signer)
        .flatMap(rules.get().members()::signingMember);
  }

  private boolean continues(PeerId member, PeerId earlier) {
    return member.equals(earlier)
        || rules.get().members().predecessors(member).stream()
            .anyMatch(it -> it.peer().equals(earlier));
  }

  /** A device leaves a conflict between the commits of other members to them and to the hubs. */
  private boolean isConflictOfOthers(Problem problem) {
    return CONFLICTS.contains(problem.cause())
        && !problem.commit().isEmpty()
        && isDevice()
        && database
            .read(transaction -> transaction.commits().entry(Cid.fromText(problem.commit())))
            .filter(OwnCommits::isOwn)
            .isEmpty();
  }

  /**
   * Logs a commit that was not merged. A busy node and {@link UnauthorizedCommits} have their own
   * counts, and blocks of protected documents are withheld on purpose.
   *
   * @param collection {@code null} if it is unknown
   */
  void failed(ReportedCommit commit, @Nullable CollectionVersion collection, Throwable failure) {
    ErrorCode code = failure instanceof DefraException known ? known.code() : null;
    boolean isWithheld =
        code == ErrorCode.BLOCK_NOT_FOUND && collection != null && collection.policy() != null;
    if (code != ErrorCode.BUSY && code != ErrorCode.FORBIDDEN && !isWithheld) {
      DocId docId = commit.docId();
      Problem problem =
          PushFailures.ofCommit(failure)
              .at(collection == null ? "" : collection.name(), docId == null ? "" : docId.text());
      log.add(commit.owner(), problem);
      // The list of rejections names a commit that is not admitted, until it is.
      // A full disk or collection has its own problem, which ends with its cause.
      if (problem.cause() != Notice.NOT_AUTHORIZED
          && code != ErrorCode.STORAGE_FULL
          && (code == null || code.category() != ErrorCode.Category.RETRY)) {
        warn(problem, new Cure(Cure.Kind.APPLIED, commit.cid().toString()));
      }
    }
  }

  private static Cure cure(Problem problem) {
    return switch (problem.cause()) {
      case LOST_WRITE -> new Cure(Cure.Kind.WON);
      case UNIQUE_INDEX -> new Cure(Cure.Kind.UNIQUE, problem.field());
      default -> Cure.NONE;
    };
  }

  private void warn(Problem problem, Cure cure) {
    warnings.add(
        problem.cause(),
        problem.collection(),
        problem.docId(),
        problem.detail() + (problem.field().isEmpty() ? "" : ". Field: " + problem.field()),
        cure);
  }

  long count(Notice cause) {
    return log.count(cause);
  }
}
