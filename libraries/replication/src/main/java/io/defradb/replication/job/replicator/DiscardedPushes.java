package io.defradb.replication.job.replicator;

import io.defradb.acp.Principal;
import io.defradb.db.CommitReader;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.AccountStore;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.account.Reason;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.Problem;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records the writes as lost that a peer has acknowledged although it has deleted or erased their
 * documents. This node may never receive the deletion, for example if the collection only flows up.
 */
record DiscardedPushes(Database database, PeerId peer) {
  /** Call it before the acknowledgement of the pushes is stored. */
  void record(BatchDelivery.Result result) {
    Map<DocId, Problem> discarded = new TreeMap<>();
    result
        .problems()
        .forEach(
            (name, problems) ->
                problems.stream()
                    .filter(problem -> problem.cause() == Problem.Cause.DELETED_DOCUMENT)
                    .forEach(problem -> discarded.put(new DocId(name), problem)));
    if (discarded.isEmpty()) {
      return;
    }
    long position = database.read(it -> new PushProgress(it, peer).acknowledgedSeq());
    ConflictRetry.OWN.commit(
        database,
        transaction ->
            discarded.forEach((docId, problem) -> record(transaction, docId, problem, position)));
  }

  private static void record(Transaction transaction, DocId docId, Problem problem, long position) {
    CommitReader commits = transaction.commits();
    CollectionVersion collection =
        commits.collectionOf(docId).flatMap(transaction.catalog()::activeById).orElse(null);
    // If the document is gone here too, its merge or erasure has recorded the loss.
    if (collection == null
        || transaction.documents(Principal.NODE).get(collection, docId, false).isEmpty()
        || transaction.undelivered(collection, List.of(docId)).isEmpty()) {
      return;
    }
    boolean isNew =
        commits
            .compositeHeads(docId)
            .flatMap(new OwnCommits(commits)::creation)
            .filter(creation -> OwnCommits.isOwn(creation) && creation.seq() > position)
            .isPresent();
    Reason reason =
        problem.isErasure() ? Reason.ERASED : isNew ? Reason.DELETED_ID : Reason.DELETED_DOCUMENT;
    var store = new AccountStore(transaction);
    if (reason != Reason.DELETED_DOCUMENT
        || !store.isShown(Reason.DELETED_ID, collection.name(), docId)) {
      store.add(reason, collection.name(), List.of(docId));
    }
  }
}
