package io.defradb.http.endpoint.graphql;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.GraphqlParser;
import io.defradb.http.endpoint.documents.DocumentFinder;
import io.defradb.json.PlainJson;
import io.defradb.query.RequestRunner;
import io.defradb.request.Mutation;
import io.defradb.request.Selection;
import io.defradb.schema.CollectionVersion;
import java.util.List;

/**
 * Finds the IDs of the documents that match a GraphQL filter by running the query engine, for the
 * HTTP endpoints that update or delete by filter.
 */
public record FilteredDocuments(GraphqlParser graphqlParser, RequestRunner runner)
    implements DocumentFinder {
  @Override
  public List<DocId> find(
      Transaction transaction, Principal principal, CollectionVersion collection, JsonNode filter) {
    collection.requireNoView();
    return runner.docIds(change(transaction, collection.name(), filter), transaction, principal);
  }

  /** Returns a mutation of the documents: its filter accepts fewer of them than that of a query. */
  private Mutation change(Transaction transaction, String name, JsonNode filter) {
    boolean isWritten = filter.isTextual() && !filter.textValue().isBlank();
    if (!filter.isObject() && !isWritten) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "invalid filter");
    }
    Object given = filter.isObject() ? PlainJson.object(filter) : filter.textValue();
    return new Mutation.Delete(
        name,
        name,
        null,
        graphqlParser.filter(name, given, transaction.catalog()),
        List.of(new Selection.Field("_docID", "_docID")));
  }
}
