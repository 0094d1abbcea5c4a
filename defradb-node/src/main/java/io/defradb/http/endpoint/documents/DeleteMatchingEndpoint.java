package io.defradb.http.endpoint.documents;

import io.defradb.db.DocumentWriter;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType.Simple;
import io.defradb.schema.CollectionVersion;
import java.util.List;

/**
 * The HTTP endpoint {@code DELETE /api/v0/collections/{name}}, which deletes every document of a
 * collection that matches a filter.
 */
record DeleteMatchingEndpoint(DocumentFinder finder) implements Endpoint {
  private static final JsonShape SHAPE =
      JsonShape.of("http.CollectionDeleteRequest").with("filter", Simple.ANY);

  @Override
  public Operation operation() {
    return Operations.onCollection(
            Method.DELETE, "collection_delete_with_filter", "Delete the documents that match")
        .jsonBody(SHAPE)
        .answers(Operations.CHANGED);
  }

  @Override
  public Response handle(HttpCall call) {
    return Operations.changeMatching(
        call, (transaction, collection) -> delete(call, transaction, collection));
  }

  private List<DocId> delete(HttpCall call, Transaction transaction, CollectionVersion collection) {
    List<DocId> matching =
        finder.find(transaction, call.principal(), collection, call.bodyJson(SHAPE).get("filter"));
    transaction.checkCapacity(matching.size());
    DocumentWriter writer = transaction.writer(call.principal());
    matching.forEach(docId -> writer.delete(collection, docId));
    return matching;
  }
}
