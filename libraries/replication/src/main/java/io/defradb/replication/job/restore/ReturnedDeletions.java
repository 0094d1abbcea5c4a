package io.defradb.replication.job.restore;

import io.defradb.db.CommitReader;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.reader.SentCommit;
import io.defradb.replication.gate.reader.SentPage;
import java.util.List;
import java.util.function.Consumer;

/**
 * Decides whether a restored node has lost a write to a document that it had deleted itself. The
 * deletion follows all of the node's commits, whenever they were made. A commit of the copy is
 * older than the deletion, and nothing is lost. A commit since the restore is a new write, which
 * only equals an earlier one. It therefore also stores when the recovery of the node begins and
 * ends. Thread-safe; its methods use the store.
 */
final class ReturnedDeletions {
  private static final List<Notice> REASONS = List.of(Notice.DELETED_ID, Notice.DELETED_DOCUMENT);

  private final Database database;

  /** The end of the log of the copy, if the node was restored. */
  private final long copySeq;

  private boolean hasBegun;
  private boolean hasEnded;

  /** Whether a peer has listed a document that this node has created again since the copy. */
  private volatile boolean hasCreatedAgain;

  /** Reads the stored start. {@code startSeq} is the end of the log when the node started. */
  ReturnedDeletions(Database database, long startSeq) {
    this.database = database;
    this.copySeq = database.read(transaction -> copySeq(transaction, startSeq));
  }

  /** Returns the end of the log at the first start since the last recovery. */
  static long copySeq(Transaction transaction, long startSeq) {
    return new RecoveryRecords(transaction.local()).firstStart().orElse(startSeq);
  }

  /** Stores the start, because the node may be restarted before it reaches a peer. */
  synchronized void begin() {
    if (!hasBegun && !hasEnded) {
      hasBegun = write(records -> records.setFirstStart(copySeq));
    }
  }

  /** Deletes the stored start, because the recovery from a target has ended. */
  synchronized void end() {
    if (!hasEnded) {
      hasEnded = write(RecoveryRecords::removeFirstStart);
    }
  }

  synchronized boolean mayRepeatLost(long seq) {
    return seq > copySeq && (!hasEnded || hasCreatedAgain);
  }

  /** Returns false if the disk is full. */
  private boolean write(Consumer<RecoveryRecords> change) {
    try {
      ConflictRetry.OWN.commit(
          database, transaction -> change.accept(new RecoveryRecords(transaction.local())));
      return true;
    } catch (DefraException failure) {
      if (failure.code() != ErrorCode.STORAGE_FULL) {
        throw failure;
      }
      return false;
    }
  }

  synchronized boolean hasEnded() {
    return hasEnded;
  }

  /**
   * Notes whether a list of the commits of earlier runs has a creation of this run, too. Once a
   * target has been reached, a relayed commit may be of this run.
   */
  void noteCreations(SentPage page) {
    List<SentCommit> sent =
        page.commits().stream()
            .filter(it -> !hasEnded() || !page.relayed().contains(it.cid()))
            .toList();
    if (database.read(
        transaction -> sent.stream().anyMatch(it -> isCreatedAgain(transaction, it.cid())))) {
      hasCreatedAgain = true;
    }
  }

  /** Adds the documents to the account whose new writes a returned deletion follows. */
  void recordLosses(PeerId peer, List<SentCommit> sent) {
    List<SentCommit> deletions =
        database.read(
            transaction -> sent.stream().filter(it -> followsAllWrites(transaction, it)).toList());
    if (!deletions.isEmpty()) {
      ConflictRetry.OWN.commit(
          database, transaction -> deletions.forEach(it -> record(transaction, peer, it)));
    }
  }

  private void record(Transaction transaction, PeerId peer, SentCommit deletion) {
    var account = new NoticeStore(transaction);
    var own = new OwnCommits(transaction.commits());
    List<Cid> heads = List.of(deletion.cid());
    List<DocId> document = List.of(new DocId(deletion.document()));
    if (!own.hasAny(heads, copySeq, _ -> true)) {
      REASONS.forEach(reason -> account.resolve(reason, deletion.collection(), document));
    } else if (isFrom(peer, deletion, transaction)) {
      boolean isNew = isCreatedAgain(transaction, deletion.cid());
      account.add(
          isNew ? Notice.DELETED_ID : Notice.DELETED_DOCUMENT, deletion.collection(), document);
    }
  }

  private boolean isCreatedAgain(Transaction transaction, Cid sent) {
    return new OwnCommits(transaction.commits())
        .hasAny(List.of(sent), copySeq, entry -> entry.op() == LogEntry.Op.CREATE);
  }

  /** Returns false for a deletion of another node, which this node has only passed on. */
  private static boolean isFrom(PeerId peer, SentCommit deletion, Transaction transaction) {
    var origin = new Origin.Remote(peer.toString());
    return transaction
        .commits()
        .entry(deletion.cid())
        .filter(it -> it.origin().equals(origin))
        .isPresent();
  }

  private static boolean followsAllWrites(Transaction transaction, SentCommit commit) {
    CommitReader commits = transaction.commits();
    DocId docId = commit.docId();
    return docId != null
        && commits
            .entry(commit.cid())
            .filter(entry -> entry.op() == LogEntry.Op.DELETE && !OwnCommits.isOwn(entry))
            .isPresent()
        && commits.compositeHeads(docId).filter(List.of(commit.cid())::equals).isPresent();
  }
}
