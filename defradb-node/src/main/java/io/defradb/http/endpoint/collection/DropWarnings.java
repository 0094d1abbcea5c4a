package io.defradb.http.endpoint.collection;

import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.replication.Replication;
import io.defradb.replication.Replicator;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Describes what replicators lose when collections are dropped: the collections themselves, and
 * changes that a peer does not have yet.
 *
 * @param transaction still sees the collections
 * @param names the collections to drop
 */
record DropWarnings(Transaction transaction, List<String> names) {
  List<String> of(Replication replication) {
    Map<String, Long> lags = new HashMap<>();
    replication.status().forEach(status -> lags.put(status.peerId(), status.lag()));
    List<String> warnings = new ArrayList<>();
    for (Replicator replicator : replication.replicators()) {
      String peer = replicator.peer().id();
      String pushed = pushed(replicator);
      long lag = lags.getOrDefault(peer, 0L);
      if (!pushed.isEmpty()) {
        warnings.add(
            "the replicator to "
                + peer
                + " no longer pushes "
                + pushed
                + ". If you add the type again, set the replicator again");
        if (lag > 0) {
          warnings.add(
              "the peer "
                  + peer
                  + " does not have everything (Lag "
                  + lag
                  + "). The changes of "
                  + pushed
                  + " that it lacks are discarded");
        }
      }
    }
    return warnings;
  }

  /** Returns the names of the dropped collections of which a replicator pushes documents. */
  private String pushed(Replicator replicator) {
    Set<String> ids = new HashSet<>(replicator.collectionIds());
    replicator
        .docIds()
        .forEach(docId -> transaction.commits().collectionOf(new DocId(docId)).ifPresent(ids::add));
    return names.stream()
        .map(String::strip)
        .distinct()
        .filter(name ->
            transaction
                .catalog()
                .activeByName(name)
                .filter(collection -> ids.contains(collection.collectionId()))
                .isPresent())
        .collect(Collectors.joining(", "));
  }
}
