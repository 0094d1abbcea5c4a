package io.defradb.http.endpoint.documents;

import io.defradb.db.json.JsonDocuments;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code DELETE /api/v0/collections/{name}/{docID}}, which deletes one document
 * by its ID.
 */
record DeleteDocumentEndpoint() implements Endpoint {
  @Override
  public Operation operation() {
    return Operations.onDocument(Method.DELETE, "collection_delete", "Delete a document");
  }

  @Override
  public Response handle(HttpCall call) {
    return Operations.inCollection(
        call,
        false,
        (transaction, collection) -> {
          new JsonDocuments(transaction, call.principal(), collection)
              .delete(call.pathParameter("docID"));
          return Response.empty();
        });
  }
}
