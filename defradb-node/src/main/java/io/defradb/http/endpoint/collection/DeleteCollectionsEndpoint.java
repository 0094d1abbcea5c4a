package io.defradb.http.endpoint.collection;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.collection.CollectionEditor;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.replication.Replication;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoint {@code DELETE /api/v0/collections}, which drops the named collections and views
 * from this node.
 */
final class DeleteCollectionsEndpoint implements Endpoint {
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
        .query("name", "Collection names, separated by commas", CollectionEndpoints.TEXT_SCHEMA)
        .query("force", "Also remove their documents", "{\"type\":\"boolean\"}");
  }

  @Override
  public Response handle(HttpCall call) {
    String names = call.query("name");
    if (names == null || names.isBlank()) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "collection name can't be empty");
    }
    boolean isForced = call.queryFlag("force");
    return call.transact(
        false,
        transaction -> {
          Set<String> removed =
              editor.remove(transaction, call.principal(), List.of(names.split(",")), isForced);
          if (replication != null) {
            transaction.afterCommit(() -> replication.forget(removed));
          }
          return Response.empty();
        });
  }
}
