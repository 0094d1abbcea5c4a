package io.defradb.http.endpoint.documents;

import io.defradb.db.DocumentWriter;
import io.defradb.db.Transaction;
import io.defradb.db.json.JsonFields;
import io.defradb.document.DocId;
import io.defradb.document.DocumentJson;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType.Simple;
import io.defradb.schema.CollectionVersion;
import io.defradb.v019.json.JsonBody;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The HTTP endpoint {@code PATCH /api/v0/collections/{name}}, which updates every document of a
 * collection that matches a filter.
 */
record UpdateMatchingEndpoint(DocumentFinder finder) implements Endpoint {
  private static final JsonShape SHAPE =
      JsonShape.of("http.CollectionUpdateRequest").with("filter", Simple.ANY).text("updater");

  @Override
  public Operation operation() {
    return Operations.onCollection(
            Method.PATCH, "collection_update_with_filter", "Update the documents that match")
        .jsonBody(SHAPE)
        .answers(Operations.CHANGED);
  }

  @Override
  public Response handle(HttpCall call) {
    return Operations.changeMatching(
        call, (transaction, collection) -> update(call, transaction, collection));
  }

  private List<DocId> update(HttpCall call, Transaction transaction, CollectionVersion collection) {
    JsonMembers body = call.bodyJson(SHAPE);
    String updater = body.text("updater").strip();
    Supplier<Map<String, Value>> changes = changes(updater, collection);
    List<DocId> matching =
        finder.find(transaction, call.principal(), collection, body.get("filter"));
    if (!matching.isEmpty()) {
      Map<String, Value> wanted = changes.get();
      JsonFields.requireNoDocId(wanted);
      transaction.checkCapacity(matching.size());
      DocumentWriter writer = transaction.writer(call.principal());
      matching.forEach(docId -> writer.update(collection, docId, wanted));
    }
    return matching;
  }

  /**
   * Parses the updater. Invalid JSON is rejected at once; values of a wrong type only if a document
   * matches.
   */
  private static Supplier<Map<String, Value>> changes(
      String updater, CollectionVersion collection) {
    boolean isJson = isJson(updater);
    if (isJson && updater.startsWith("[")) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the updater is a list; give an object with the new values, not a JSON Patch");
    }
    if (isJson && !updater.startsWith("{")) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "the updater of a document is of invalid type");
    }
    if (isJson) {
      return () -> DocumentJson.parse(updater, new JsonFields(collection));
    }
    Map<String, Value> lenient = DocumentJson.parse(updater, new JsonFields(collection));
    return () -> lenient;
  }

  private static boolean isJson(String text) {
    try {
      JsonBody.parse(text);
      return true;
    } catch (DefraException broken) {
      return false;
    }
  }
}
