package io.defradb.http.endpoint.documents;

import io.defradb.http.Endpoint;
import java.util.List;

/**
 * Lists the HTTP endpoints below {@code /api/v0/collections/{name}}, which create, read, update and
 * delete documents.
 */
public final class DocumentEndpoints {
  private DocumentEndpoints() {}

  public static List<Endpoint> all(DocumentFinder finder) {
    return List.of(
        new ListDocIdsEndpoint(),
        new CreateDocumentsEndpoint(),
        new UpdateMatchingEndpoint(finder),
        new DeleteMatchingEndpoint(finder),
        new GetDocumentEndpoint(),
        new UpdateDocumentEndpoint(),
        new DeleteDocumentEndpoint());
  }
}
