package io.defradb.simulation.lake;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentCursor;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.schema.CollectionVersion;
import io.defradb.simulation.world.Applications;
import io.defradb.simulation.world.Copy;
import io.defradb.simulation.world.Member;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The documents of one collection in a hub's store, read without the change feed.
 *
 * @param stored the DocIDs of all documents, including deleted ones
 * @param readable the values of the live documents that the source may read, without nulls
 */
record HubView(Set<String> stored, Set<String> deleted, Map<String, Map<String, Object>> readable) {
  static HubView read(Member hub, String collection) {
    var view = new HubView(new HashSet<>(), new HashSet<>(), new TreeMap<>());
    try (Transaction transaction = hub.node.replica().database().begin(true)) {
      transaction.catalog().activeByName(collection).ifPresent(it -> view.add(transaction, it));
    }
    return view;
  }

  private void add(Transaction transaction, CollectionVersion version) {
    try (DocumentCursor cursor = transaction.documents(Principal.NODE).scan(version, null, true)) {
      for (StoredDocument next = cursor.next(); next != null; next = cursor.next()) {
        String docId = next.docId().text();
        stored.add(docId);
        if (next.isDeleted()) {
          deleted.add(docId);
        } else if (transaction
            .documents(Applications.READER)
            .get(version, next.docId(), false)
            .isPresent()) {
          Stream<String> fields = version.fields().stream().map(it -> it.name());
          readable.put(
              docId, Copy.values(version, next, fields.filter(it -> !it.startsWith("_")).toList()));
        }
      }
    }
  }
}
