package io.defradb.http.endpoint.collection;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.logging.Loggers;
import io.defradb.replication.Replication;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The HTTP endpoint {@code DELETE /api/v0/collections}, which drops the named collections and views
 * from this node. The response is empty, or has {@code Warnings} if replicators are affected.
 */
final class DeleteCollectionsEndpoint implements Endpoint {
  private static final Logger LOG = Loggers.get("net");

  private final CollectionEditor editor;
  private final @Nullable Replication replication;

  /**
   * @param replication {@code null} without peers
   */
  DeleteCollectionsEndpoint(CollectionEditor editor, @Nullable Replication replication) {
    this.editor = editor;
    this.replication = replication;
  }

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.SCHEMA_CHANGE,
            Method.DELETE,
            "/collections",
            "delete_collections",
            CollectionEndpoints.TAG,
            "Remove collections from this node; all of them or, after an error, none")
        .query("name", "Collection names, separated by commas")
        .queryFlag("force", "Also remove their documents");
  }

  @Override
  public Response handle(HttpCall call) {
    List<String> all = call.queryList("name");
    if (all.isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "collection name can't be empty");
    }
    boolean isForced = call.queryFlag("force");
    return call.transact(
        false,
        transaction -> {
          List<String> warnings =
              replication == null ? List.of() : new DropWarnings(transaction, all).of(replication);
          Set<String> removed = editor.remove(transaction, call.principal(), all, isForced);
          if (replication == null) {
            return Response.empty();
          }
          transaction.afterCommit(() -> {
            warnings.forEach(warning -> LOG.warn("Dropped a replicated collection: {}", warning));
            replication.forget(removed);
          });
          return warnings.isEmpty() ? Response.empty() : response(warnings);
        });
  }

  private static Response response(List<String> warnings) {
    var json = new JsonWriter().beginObject().name("Warnings").beginArray();
    warnings.forEach(json::string);
    return Response.json(json.endArray().endObject());
  }
}
