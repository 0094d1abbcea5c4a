package io.defradb.http.endpoint.documents;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.List;

/**
 * Finds the IDs of the documents that match a filter, for the HTTP endpoints that update or delete
 * by filter. Safe for use by many threads.
 */
@FunctionalInterface
public interface DocumentFinder {
  /**
   * Returns the matching documents in the order of a query.
   *
   * @param filter an object, or the text of a GraphQL object literal
   * @throws io.defradb.error.DefraException INVALID_ARGUMENT for any other JSON, and the errors of
   *     the GraphQL parser
   */
  List<DocId> find(
      Transaction transaction, Principal principal, CollectionVersion collection, JsonNode filter);
}
