package io.defradb.http.endpoint.index;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.ddl.CollectionEditor;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.schema.CollectionVersion;
import java.util.Optional;

/**
 * The HTTP endpoint {@code DELETE /api/v0/collections/{name}/indexes/{index}}, which drops a
 * secondary index of a collection.
 */
record DropIndexEndpoint(CollectionEditor editor) implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.SCHEMA_CHANGE,
            Method.DELETE,
            "/collections/{name}/indexes/{index}",
            "index_drop",
            IndexEndpoints.TAG,
            "Delete a secondary index")
        .pathParameter("name", "Collection name")
        .pathParameter("index", "");
  }

  @Override
  public Response handle(HttpCall call) {
    return call.transact(
        false,
        transaction -> {
          Optional<CollectionVersion> collection =
              editor.collection(transaction, call.pathParameter("name"));
          if (collection.isEmpty()) {
            return Response.notFound();
          }
          editor.dropIndex(transaction, collection.get(), call.pathParameter("index"));
          return Response.empty();
        });
  }
}
