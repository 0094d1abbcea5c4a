package io.defradb.replication.job.restore;

import io.defradb.db.CommitReader;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.AccountStore;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.account.Reason;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.replication.gate.reader.SentCommit;
import java.util.List;

/**
 * Removes documents from the account that a restored node has deleted itself. It pushes the commits
 * of its copy again, and the peer responds that it has deleted their documents. Nothing is lost if
 * that deletion was made after these commits.
 *
 * @param startSeq the end of the log when the node started. A later commit is a new write, even if
 *     it equals one that the deletion has followed
 */
record ReturnedDeletions(Database database, long startSeq) {
  private static final List<Reason> REASONS = List.of(Reason.DELETED_ID, Reason.DELETED_DOCUMENT);

  /** Examines the commits that a peer has from this node, after the lost ones were fetched. */
  void resolve(List<SentCommit> sent) {
    List<SentCommit> deletions =
        database.read(
            transaction -> sent.stream().filter(it -> followsAllWrites(transaction, it)).toList());
    if (!deletions.isEmpty()) {
      ConflictRetry.OWN.commit(
          database, transaction -> deletions.forEach(it -> resolve(transaction, it)));
    }
  }

  private static void resolve(Transaction transaction, SentCommit deletion) {
    var account = new AccountStore(transaction);
    List<DocId> document = List.of(new DocId(deletion.document()));
    REASONS.forEach(reason -> account.resolve(reason, deletion.collection(), document));
  }

  private boolean followsAllWrites(Transaction transaction, SentCommit commit) {
    CommitReader commits = transaction.commits();
    DocId docId = commit.docId();
    return docId != null
        && commits
            .entry(commit.cid())
            .filter(entry -> entry.op() == LogEntry.Op.DELETE && !OwnCommits.isOwn(entry))
            .isPresent()
        && commits.compositeHeads(docId).filter(List.of(commit.cid())::equals).isPresent()
        && !new OwnCommits(commits).hasAny(List.of(commit.cid()), startSeq, any -> true);
  }
}
