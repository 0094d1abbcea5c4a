package io.defradb.replication.follow;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.replication.digest.ChainHeads;
import io.defradb.replication.gate.changes.PullPage;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.pull.PullClient;
import io.defradb.schedule.TaskScope;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;

/**
 * Fetches the documents of a page, one collection after the other.
 *
 * @param onDone runs in the scope when each document was merged or has failed
 */
record PageFetch(
    Database database,
    TaskScope scope,
    PullClient client,
    IncomingDocuments incoming,
    List<FollowedCollection> collections,
    PullPage page,
    Runnable onDone) {

  /** Fetches the collections from an index on. */
  void fetchFrom(int index) {
    for (int i = index; i < collections.size(); i++) {
      PullPage.Part part = page.parts().get(i);
      FollowedCollection collection = collections.get(i);
      if (part.isListed() && page.start() != PullPage.Start.RESUMED && collection.isFiltered()) {
        refresh(i, new LocalDocuments(database, collection.version()));
        return;
      }
      if (!part.isEmpty()) {
        fetchListed(i);
        return;
      }
    }
    onDone.run();
  }

  /** Updates the local documents, because a new list omits those that have ceased to match. */
  private void refresh(int index, LocalDocuments documents) {
    CollectionVersion collection = collections.get(index).version();
    List<DocId> docIds = documents.next();
    if (docIds.isEmpty()) {
      fetchListed(index);
      return;
    }
    scope.after(
        client.heads(new PullRequest.Heads(collection.collectionId(), docIds)),
        heads -> scope.after(incoming.fetch(collection, heads), any -> refresh(index, documents)));
  }

  private void fetchListed(int index) {
    CollectionVersion collection = collections.get(index).version();
    scope.after(
        incoming.fetch(collection, wanted(collection, page.parts().get(index))),
        any -> fetchFrom(index + 1));
  }

  private List<ChainHeads> wanted(CollectionVersion collection, PullPage.Part part) {
    List<ChainHeads> wanted = new ArrayList<>(part.matching());
    try (Transaction transaction = database.begin(true)) {
      part.others().stream()
          .filter(
              chain ->
                  transaction.commits().tip(collection, chain.docId()).isPresent()
                      || incoming.hasFailed(collection, chain.docId()))
          .forEach(wanted::add);
    }
    return wanted;
  }
}
