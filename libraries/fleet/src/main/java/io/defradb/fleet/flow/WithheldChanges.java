package io.defradb.fleet.flow;

import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.replication.job.follow.SyncRecords;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.service.LinkServices;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the documents that a device has changed within its previous flows, and that a new plan does
 * not send. It reads the log from the last position that a hub has confirmed.
 */
record WithheldChanges(LinkServices services, SyncRecords records) {
  private static final int DOCUMENTS_MAX = 10_000;

  /** Returns a sentence for each collection with such documents. */
  List<String> describe(FlowPlan next) {
    var scopes = new Scopes(services.filters()::compile);
    List<String> notes = new ArrayList<>();
    try (Transaction transaction = services.database().begin(true)) {
      for (PeerId hub : HubRecord.hubs(records)) {
        long confirmed = HubRecord.load(records, hub).confirmed();
        for (Map.Entry<String, String> flow :
            new PushProgress(transaction, hub).filters().entrySet()) {
          CollectionVersion collection =
              transaction.catalog().activeById(flow.getKey()).orElse(null);
          String filter = collection == null ? null : next.pushed().get(collection.name());
          if (collection == null || flow.getValue().equals(filter)) {
            continue;
          }
          Scope before = scopes.matching(transaction, collection, flow.getValue());
          Scope after =
              filter == null ? Scope.EMPTY : scopes.matching(transaction, collection, filter);
          int count =
              count(
                  transaction,
                  flow.getKey(),
                  confirmed,
                  docId -> before.contains(docId) && !after.contains(docId));
          if (count > 0) {
            notes.add(
                "Recently changed documents of "
                    + collection.name()
                    + " that no longer flow up: "
                    + count
                    + (count < DOCUMENTS_MAX ? "" : " or more")
                    + ". Their unsent changes stay on this member until a flow includes them.");
          }
        }
      }
    }
    return notes;
  }

  private static int count(
      Transaction transaction, String collectionId, long afterSeq, Predicate<DocId> isWithheld) {
    Set<DocId> found = new HashSet<>();
    try (LogReader.Entries entries = transaction.log().after(afterSeq)) {
      for (LogEntry entry = entries.next();
          entry != null && found.size() < DOCUMENTS_MAX;
          entry = entries.next()) {
        DocId docId = entry.docId();
        if (docId != null
            && !(entry.origin() instanceof Origin.Remote)
            && LoggedCollection.id(transaction, entry).equals(collectionId)
            && !found.contains(docId)
            && isWithheld.test(docId)) {
          found.add(docId);
        }
      }
    }
    return found.size();
  }
}
