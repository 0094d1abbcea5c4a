package io.defradb.replication.job.replicator;

import io.defradb.acp.Principal;
import io.defradb.cache.LruMap;
import io.defradb.db.CommitReader;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.log.LogEntry;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.Problem;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * Records the writes as lost that a peer has acknowledged although it has deleted or erased their
 * documents. This node may never receive the deletion, for example if the collection only flows up.
 * Thread-safe.
 */
final class DiscardedPushes {
  private static final int ACCEPTED_MAX = 4096;

  private final Database database;
  private final PeerId peer;
  private final LongPredicate mayRepeatLost;

  /** The log position of the accepted head of each new document that may be pushed twice. */
  private final Map<String, Long> accepted =
      Collections.synchronizedMap(new LruMap<>(ACCEPTED_MAX));

  /** Creates the record. For {@code mayRepeatLost}, see {@link PushTarget#mayRepeatLost}. */
  DiscardedPushes(Database database, PeerId peer, LongPredicate mayRepeatLost) {
    this.database = database;
    this.peer = peer;
    this.mayRepeatLost = mayRepeatLost;
  }

  /**
   * Remembers the recent writes that the peer has accepted while existing documents are pushed.
   * Both the log and that scan push a new document, and the peer may delete it in between.
   *
   * @param cursor the log position that the peer had acknowledged before these pushes
   */
  void noteAccepted(List<PushItem> items, BatchDelivery.Result result, long cursor) {
    try (Transaction transaction = database.begin(true)) {
      for (PushItem item : items) {
        if (!result.failed().contains(item.name()) && !result.problems().containsKey(item.name())) {
          item.logs().stream()
              .flatMap(log -> transaction.commits().entry(log.cid()).stream())
              .filter(head -> head.seq() > cursor && OwnCommits.isOwn(head))
              .forEach(head -> accepted.merge(item.name(), head.seq(), Math::max));
        }
      }
    }
  }

  /** Call it before the acknowledgement of the pushes is stored. */
  void record(BatchDelivery.Result result) {
    List<Problem> discarded = new ArrayList<>();
    result
        .problems()
        .forEach((name, problems) ->
            problems.stream()
                .filter(problem -> problem.cause() == Notice.DELETED_AT_PEER)
                .forEach(problem -> discarded.add(problem.at(problem.collection(), name))));
    if (discarded.isEmpty()) {
      return;
    }
    long position = database.read(it -> new PushProgress(it, peer).acknowledgedSeq());
    ConflictRetry.OWN.commit(
        database,
        transaction -> discarded.forEach(problem -> record(transaction, problem, position)));
  }

  private void record(Transaction transaction, Problem problem, long position) {
    var docId = new DocId(problem.docId());
    CommitReader commits = transaction.commits();
    CollectionVersion collection =
        commits.collectionOf(docId).flatMap(transaction.catalog()::activeById).orElse(null);
    // If the document is gone here too, its merge or erasure has recorded the loss.
    if (collection == null
        || transaction.documents(Principal.NODE).get(collection, docId, false).isEmpty()) {
      return;
    }
    List<DocId> lost =
        problem.isErasure()
            ? transaction.lostByErasure(collection, List.of(docId), peer.toString())
            : transaction.undelivered(collection, List.of(docId));
    if (lost.isEmpty()) {
      return;
    }
    Optional<LogEntry> newCreation =
        commits
            .compositeHeads(docId)
            .flatMap(new OwnCommits(commits)::creation)
            .filter(creation -> OwnCommits.isOwn(creation) && creation.seq() > position)
            .filter(creation -> creation.seq() > accepted.getOrDefault(docId.text(), 0L));
    // The peer names the pushed commit if this node has delivered it before the deletion.
    if (ReplicatorProblems.hasCommit(problem, transaction)
        && newCreation.filter(it -> mayBeCreatedAgain(transaction, collection, it)).isEmpty()) {
      return;
    }
    boolean isNew = newCreation.isPresent();
    Notice reason =
        problem.isErasure() ? Notice.ERASED : isNew ? Notice.DELETED_ID : Notice.DELETED_DOCUMENT;
    var store = new NoticeStore(transaction);
    if (reason != Notice.DELETED_DOCUMENT
        || !store.isShown(Notice.DELETED_ID, collection.name(), docId)) {
      store.add(reason, collection.name(), lost);
    }
  }

  /** Returns whether this node may have forgotten an earlier document with equal commits. */
  private boolean mayBeCreatedAgain(
      Transaction transaction, CollectionVersion collection, LogEntry creation) {
    return !new Forgotten(transaction, collection).causes().isEmpty()
        || mayRepeatLost.test(creation.seq());
  }
}
