package io.defradb.http.endpoint.documents;

import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.SharedSchema;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Helpers shared by the HTTP endpoints for documents: they build OpenAPI descriptions, look up the
 * collection named in the path, and write the list of changed documents.
 */
final class Operations {
  static final String OBJECT = SharedSchema.DOCUMENT.one();
  static final String CHANGED =
      "{\"type\":\"object\",\"properties\":{\"Count\":{\"type\":\"integer\"},"
          + "\"DocIDs\":{\"type\":\"array\",\"items\":{\"type\":\"string\"}}}}";

  private Operations() {}

  static Operation onCollection(Method method, String id, String summary) {
    return Operation.open(method, "/collections/{name}", id, "collection", summary)
        .pathParameter("name", "Collection name");
  }

  static Operation onDocument(Method method, String id, String summary) {
    return Operation.open(method, "/collections/{name}/{docID}", id, "collection", summary)
        .pathParameter("name", "Collection name")
        .pathParameter("docID", "DocID");
  }

  /** Runs work in one transaction on the collection that the path names. */
  static Response inCollection(
      HttpCall call,
      boolean isReadOnly,
      BiFunction<Transaction, CollectionVersion, Response> work) {
    return call.transact(
        isReadOnly,
        transaction ->
            transaction
                .catalog()
                .activeByName(call.pathParameter("name"))
                .map(collection -> work.apply(transaction, collection))
                .orElseGet(Response::notFound));
  }

  /**
   * Runs a change of the documents that match a filter, under the limits of a mutation.
   *
   * @param work returns the documents that it has changed
   */
  static Response changeMatching(
      HttpCall call, BiFunction<Transaction, CollectionVersion, List<DocId>> work) {
    return inCollection(
        call,
        false,
        (transaction, collection) -> {
          var json = new JsonWriter();
          call.mutate(transaction, () -> write(work.apply(transaction, collection), json));
          return Response.json(json);
        });
  }

  private static void write(List<DocId> changed, JsonWriter json) {
    json.beginObject().name("Count").number(changed.size());
    json.name("DocIDs").beginArray();
    changed.forEach(docId -> json.string(docId.text()));
    json.endArray().endObject();
  }
}
