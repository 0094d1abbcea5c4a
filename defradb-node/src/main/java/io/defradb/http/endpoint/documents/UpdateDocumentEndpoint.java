package io.defradb.http.endpoint.documents;

import io.defradb.db.json.JsonDocuments;
import io.defradb.document.JsonText;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code PATCH /api/v0/collections/{name}/{docID}}, which updates the given
 * fields of one document.
 */
record UpdateDocumentEndpoint() implements Endpoint {
  @Override
  public Operation operation() {
    return Operations.onDocument(Method.PATCH, "collection_update", "Update a document")
        .jsonBody(Operations.OBJECT);
  }

  @Override
  public Response handle(HttpCall call) {
    return Operations.inCollection(
        call,
        false,
        (transaction, collection) -> {
          new JsonDocuments(transaction, call.principal(), collection)
              .update(call.pathParameter("docID"), JsonText.parse(call.body()));
          return Response.empty();
        });
  }
}
