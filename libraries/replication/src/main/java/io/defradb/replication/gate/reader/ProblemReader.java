package io.defradb.replication.gate.reader;

import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.merge.PendingCommit;
import io.defradb.db.merge.PendingCommitStore;
import io.defradb.document.DocId;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.PeerView;
import io.defradb.replication.gate.problem.CommitProblems;
import io.defradb.replication.gate.problem.MissingFieldKeys;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** Lists the commits that this node has stored and does not show, as far as a peer may see them. */
public final class ProblemReader {
  private static final int LISTED_MAX = 1_000;
  private static final int EXAMINED_MAX = 10_000;

  private ProblemReader() {}

  /**
   * Returns the first problems of a collection. A commit that waits for a key is named only to the
   * peer that has sent it. A peer that may not read a document learns only of its own values.
   *
   * @param isOwnOnly whether only commits count that the peer has sent
   */
  public static List<Problem> list(PeerView view, String collectionId, boolean isOwnOnly) {
    List<Problem> listed = new ArrayList<>();
    Transaction transaction = view.transaction();
    CollectionVersion collection = transaction.catalog().activeById(collectionId).orElse(null);
    if (collection == null) {
      return listed;
    }
    var problems = new CommitProblems(transaction, collection);
    PendingCommitStore.list(transaction.local(), PendingCommit.Reason.KEYS, null, EXAMINED_MAX)
        .stream()
        .filter(pending -> pending.collectionId().equals(collectionId) && pending.docId() != null)
        .filter(pending -> pending.peerId().equals(view.peer().toString()))
        .limit(LISTED_MAX)
        .forEach(pending -> listed.add(problems.missingKey(pending.docId(), pending.cid())));
    if (!isOwnOnly && view.isOnHub()) {
      MissingFieldKeys.of(transaction, collection).stream()
          .filter(problem -> view.scope(collectionId).contains(new DocId(problem.docId())))
          .filter(problem -> view.mayName(collectionId, new DocId(problem.docId())))
          .limit(LISTED_MAX - listed.size())
          .forEach(listed::add);
    }
    var examined = new AtomicInteger();
    problems.scan(field -> {
      Optional<LogEntry> entry = transaction.commits().entry(field.block());
      if ((!isOwnOnly || entry.filter(view::hasDelivered).isPresent())
          && (view.scope(collectionId).contains(field.docId())
              || entry.filter(view::hasContributed).isPresent())
          && view.mayName(collectionId, field.docId())) {
        listed.add(problems.of(field));
      }
      return listed.size() < LISTED_MAX && examined.incrementAndGet() < EXAMINED_MAX;
    });
    return listed;
  }
}
