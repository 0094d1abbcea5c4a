package io.defradb.http.endpoint.documents;

import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.schema.CollectionVersion;
import java.util.Optional;

/**
 * The HTTP endpoint {@code GET /api/v0/collections/{name}}, which streams the IDs of all documents
 * of a collection in sorted order.
 */
record ListDocIdsEndpoint() implements Endpoint {
  @Override
  public Operation operation() {
    return Operations.onCollection(Method.GET, "collection_keys", "Stream all DocIDs")
        .query("show_deleted", "Include deleted documents", Operations.FLAG)
        .answers(Operation.EVENT_STREAM, Operations.OBJECT);
  }

  @Override
  public boolean alwaysStreams() {
    return true;
  }

  @Override
  public Response handle(HttpCall call) {
    HttpCall.Held held = call.hold();
    boolean isHandedOver = false;
    try {
      Optional<CollectionVersion> collection =
          held.transaction().catalog().activeByName(call.pathParameter("name"));
      if (collection.isEmpty()) {
        return Response.notFound();
      }
      var documents =
          held.transaction()
              .documents(call.principal())
              .scan(collection.get(), null, "true".equals(call.query("show_deleted")));
      isHandedOver = true;
      return Response.events(new DocIdStream(held, documents), held.isClients());
    } finally {
      if (!isHandedOver) {
        held.close();
      }
    }
  }
}
