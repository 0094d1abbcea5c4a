package io.defradb.http.endpoint.hub;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.replication.Replication;
import io.defradb.replication.Replicator;
import io.defradb.replication.Sharing;
import io.defradb.schema.CollectionVersion;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoint {@code GET /api/v0/changes/replicas}, which lists the collections that each
 * replicator pushes without a filter. It needs no permission to manage peers.
 */
record ReplicasEndpoint(Database database, @Nullable Replication replication) implements Endpoint {
  private record Replicas(String peerId, Map<String, List<String>> replicas) {}

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.FEED_CONSUME,
            Method.GET,
            "/changes/replicas",
            "changes_replicas",
            "changes",
            "List the collections that peers receive completely")
        .answers(Replicas.class)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    Map<String, List<String>> replicas = new LinkedHashMap<>();
    List<Replicator> replicators = replication == null ? List.of() : replication.replicators();
    try (Transaction transaction = database.begin(true)) {
      for (Replicator replicator : replicators) {
        List<String> names =
            replicator.collectionIds().stream()
                .flatMap(id -> transaction.catalog().activeById(id).stream())
                .map(CollectionVersion::name)
                .filter(name ->
                    Sharing.UNFILTERED.equals(
                        replicator.filters().getOrDefault(name, Sharing.UNFILTERED)))
                .toList();
        replicas.put(replicator.peer().id(), names);
      }
    }
    return Response.json(
        new Replicas(replication == null ? "" : replication.info().id(), replicas));
  }
}
