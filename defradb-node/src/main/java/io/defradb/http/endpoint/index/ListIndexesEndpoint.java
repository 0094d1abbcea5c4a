package io.defradb.http.endpoint.index;

import io.defradb.ddl.CollectionEditor;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.schema.CollectionVersion;
import io.defradb.v019.schema.CollectionJson;
import java.util.Optional;

/**
 * The HTTP endpoint {@code GET /api/v0/collections/{name}/indexes}, which lists the secondary
 * indexes of one collection.
 */
record ListIndexesEndpoint(CollectionEditor editor) implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.open(
            Method.GET,
            "/collections/{name}/indexes",
            "index_list",
            IndexEndpoints.TAG,
            "List secondary indexes")
        .pathParameter("name", "Collection name")
        .answers(IndexEndpoints.LIST_SCHEMA);
  }

  @Override
  public Response handle(HttpCall call) {
    return call.transact(
        true,
        transaction -> {
          Optional<CollectionVersion> collection =
              editor.collection(transaction, call.pathParameter("name"));
          if (collection.isEmpty()) {
            return Response.notFound();
          }
          var json = new JsonWriter().beginArray();
          collection.get().indexes().forEach(index -> CollectionJson.write(json, index));
          return Response.json(json.endArray());
        });
  }
}
