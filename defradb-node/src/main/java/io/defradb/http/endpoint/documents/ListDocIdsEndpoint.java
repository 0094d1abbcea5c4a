package io.defradb.http.endpoint.documents;

import io.defradb.db.DocumentReader;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.StreamSource;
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
        .queryFlag("show_deleted", "Include deleted documents")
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
      boolean isDeletedShown = call.queryFlag("show_deleted");
      DocumentReader documents = held.transaction().documents(call.principal());
      StreamSource stream =
          call.documentStream(
              () -> new DocIdStream(held, documents.scan(collection.get(), null, isDeletedShown)));
      isHandedOver = true;
      return Response.events(stream, held.isClients());
    } finally {
      if (!isHandedOver) {
        held.close();
      }
    }
  }
}
