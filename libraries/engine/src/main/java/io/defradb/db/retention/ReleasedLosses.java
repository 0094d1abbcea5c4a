package io.defradb.db.retention;

import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.retention.keeper.Claim;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.db.retention.policy.Witness;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;

/**
 * Remembers the lost states whose markers were released, so that an {@link EvictionAudit} can end
 * their report if another node brings them back to a keeper. It has only documents that the entry
 * {@code keeper_lost} names, and each of them once. For one transaction.
 */
record ReleasedLosses(Transaction transaction, CollectionVersion collection) {
  /** Remembers the state of a marker that is deleted, if it is reported as lost. */
  void add(DocId docId, Eviction marker) {
    if (marker.isLost() && shown().contains(docId)) {
      List<Witness> states = new ArrayList<>(reported());
      // After a second loss, neither state alone can end the report.
      if (!states.removeIf(it -> it.docId().equals(docId))) {
        states.add(new Witness("", docId, marker.heads(), marker.seq()));
      }
      records().setReleased(states);
    }
  }

  List<Claim> claims() {
    return reported().stream().map(ReleasedLosses::claim).toList();
  }

  /** Ends the report of the states that a keeper has, and forgets those that are not reported. */
  void resolve(List<Claim> confirmed) {
    List<DocId> found =
        reported().stream()
            .filter(it -> confirmed.contains(claim(it)) && !isLostAgain(it.docId()))
            .map(Witness::docId)
            .toList();
    new NoticeStore(transaction).subtract(Notice.KEEPER_LOST, collection.name(), found);
    List<Witness> open = reported();
    if (!open.equals(records().released())) {
      records().setReleased(open);
    }
  }

  private boolean isLostAgain(DocId docId) {
    Eviction marker = transaction.markers().of(collection.collectionId(), docId).eviction();
    return marker != null && marker.isLost();
  }

  private List<Witness> reported() {
    List<DocId> shown = shown();
    return records().released().stream().filter(it -> shown.contains(it.docId())).toList();
  }

  private List<DocId> shown() {
    return new NoticeStore(transaction).shown(Notice.KEEPER_LOST, collection.name());
  }

  private RetentionRecords records() {
    return new RetentionRecords(transaction, collection);
  }

  private static Claim claim(Witness state) {
    return new Claim(state.docId(), state.heads(), false);
  }
}
