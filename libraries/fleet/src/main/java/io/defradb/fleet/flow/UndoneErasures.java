package io.defradb.fleet.flow;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;

/**
 * The documents whose writes a hub has discarded for an erasure, and that this node still has
 * because the order has not arrived. A restore of the hub can undo such an erasure, and the writes
 * are then delivered after all.
 */
record UndoneErasures(List<Candidate> candidates) {
  /** A document with one of its heads. */
  record Candidate(String collection, DocId docId, Cid head) {}

  static UndoneErasures read(Transaction transaction) {
    List<Candidate> candidates = new ArrayList<>();
    var notices = new NoticeStore(transaction);
    for (CollectionVersion collection : transaction.catalog().active()) {
      for (DocId docId : notices.shown(Notice.ERASED, collection.name())) {
        transaction.commits().compositeHeads(docId).orElse(List.of()).stream()
            .findFirst()
            .ifPresent(head -> candidates.add(new Candidate(collection.name(), docId, head)));
      }
    }
    return new UndoneErasures(candidates.stream().limit(PullRequest.COMMITS_MAX).toList());
  }

  /** Returns the commits about which the hub is to be asked. */
  List<Cid> heads() {
    return candidates.stream().map(Candidate::head).toList();
  }

  /** Ends the reports of the documents that are still stored. Call it if the hub has no order. */
  void resolve(Database database) {
    ConflictRetry.OWN.commit(
        database,
        transaction ->
            candidates.stream()
                .filter(it -> transaction.commits().entry(it.head).isPresent())
                .forEach(it ->
                    new NoticeStore(transaction)
                        .resolve(Notice.ERASED, it.collection, List.of(it.docId))));
  }
}
