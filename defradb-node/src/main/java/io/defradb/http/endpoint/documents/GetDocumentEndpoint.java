package io.defradb.http.endpoint.documents;

import io.defradb.db.json.JsonDocuments;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code GET /api/v0/collections/{name}/{docID}}, which returns one document by
 * its ID.
 */
record GetDocumentEndpoint() implements Endpoint {
  @Override
  public Operation operation() {
    return Operations.onDocument(Method.GET, "collection_get", "Get a document by its DocID")
        .queryFlag("show_deleted", "Include deleted documents")
        .answers(Operations.OBJECT);
  }

  @Override
  public Response handle(HttpCall call) {
    boolean isDeletedShown = call.queryFlag("show_deleted");
    return Operations.inCollection(
        call,
        true,
        (transaction, collection) ->
            new JsonDocuments(transaction, call.principal(), collection)
                .get(call.pathParameter("docID"), isDeletedShown)
                .map(Response::json)
                .orElseThrow(JsonDocuments::notFound));
  }
}
