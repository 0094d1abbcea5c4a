package io.defradb.http.endpoint.hub;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.replication.Replication;
import io.defradb.replication.Replicator;
import io.defradb.replication.Sharing;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoint {@code GET /api/v0/changes/replicas}, which lists the collections that each
 * replicator pushes without a filter. It needs no permission to manage peers.
 */
record ReplicasEndpoint(Database database, @Nullable Replication replication) implements Endpoint {
  private static final String ANSWER_SCHEMA =
      """
      {"type":"object","properties":{"peerId":{"type":"string"},"replicas":{"type":"object",
      "additionalProperties":{"type":"array","items":{"type":"string"}}}}}\
      """;

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.FEED_CONSUME,
            Method.GET,
            "/changes/replicas",
            "changes_replicas",
            "changes",
            "List the collections that peers receive completely")
        .answers(ANSWER_SCHEMA)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    var json = new JsonWriter().beginObject();
    json.name("peerId").string(replication == null ? "" : replication.info().id());
    json.name("replicas").beginObject();
    List<Replicator> replicators = replication == null ? List.of() : replication.replicators();
    try (Transaction transaction = database.begin(true)) {
      for (Replicator replicator : replicators) {
        json.name(replicator.peer().id()).beginArray();
        replicator.collectionIds().stream()
            .flatMap(id -> transaction.catalog().activeById(id).stream())
            .map(CollectionVersion::name)
            .filter(name ->
                Sharing.UNFILTERED.equals(
                    replicator.filters().getOrDefault(name, Sharing.UNFILTERED)))
            .forEach(json::string);
        json.endArray();
      }
    }
    return Response.json(json.endObject().endObject());
  }
}
