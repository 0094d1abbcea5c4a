package io.defradb.http.endpoint.changes;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.defradb.acp.DocumentAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.retention.EvictionAudit;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.marker.Eviction.Custody;
import io.defradb.document.DocId;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.schema.CollectionVersion;
import java.util.List;

/**
 * The HTTP endpoint {@code GET /api/v0/changes/evicted}, which lists the evicted documents that
 * still have a marker. The owner of a copy learns from it which rows a snapshot cannot name.
 */
record EvictedDocumentsEndpoint(Database database) implements Endpoint {
  private static final int PAGE = 10_000;
  private static final List<Custody> CUSTODIES = List.of(Custody.values());
  private static final DocId BEFORE_ALL = new DocId("");

  private record Page(@JsonProperty("docIDs") List<DocId> docIds, String next) {}

  /** A place among the markers, which are listed by their custody and then by DocID. */
  private record Position(int custody, DocId after) {
    static Position parse(String text) {
      if (!text.matches("\\d\\.(bae-[0-9a-f]{8}(-[0-9a-f]{4}){4}[0-9a-f]{8})?")) {
        throw Parameters.invalid("from", text, "the field next of a page");
      }
      return new Position(text.charAt(0) - '0', new DocId(text.substring(2)));
    }

    String toText() {
      return custody + "." + after.text();
    }
  }

  @Override
  public Operation operation() {
    return Operation.open(
            Method.GET,
            "/changes/evicted",
            "changes_evicted",
            "changes",
            "List the evicted documents that have a marker")
        .query("collection", "the name of a collection; required")
        .queryOrEmpty("from", "the field next of the previous page")
        .answers(Page.class)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    var parameters = new Parameters(call);
    String name = parameters.text("collection");
    if (name == null) {
      throw Parameters.invalid("collection", "", "the name of a collection");
    }
    Position position = Position.parse(parameters.text("from", "0."));
    Principal principal = call.principal();
    principal.rights().requireRead(name);
    try (Transaction transaction = database.beginSynced()) {
      Parameters.requireKnown(List.of(name), transaction.catalog());
      CollectionVersion collection = transaction.catalog().activeByName(name).orElse(null);
      while (collection != null && position.custody() < CUSTODIES.size()) {
        List<DocId> marked = marked(transaction, collection, position);
        List<DocId> shown =
            marked.stream().filter(it -> isShown(transaction, collection, it, principal)).toList();
        if (!shown.isEmpty()) { // The next position must not name a hidden document.
          return Response.json(
              new Page(shown, new Position(position.custody(), last(shown)).toText()));
        }
        position =
            marked.isEmpty()
                ? new Position(position.custody() + 1, BEFORE_ALL)
                : new Position(position.custody(), last(marked));
      }
      return Response.json(new Page(List.of(), ""));
    }
  }

  private static List<DocId> marked(
      Transaction transaction, CollectionVersion collection, Position position) {
    Custody custody = CUSTODIES.get(position.custody());
    return EvictionAudit.marked(transaction, collection, custody, position.after(), PAGE).stream()
        .filter(docId -> !docId.equals(position.after()))
        .toList();
  }

  private static boolean isShown(
      Transaction transaction, CollectionVersion collection, DocId docId, Principal principal) {
    DocumentMarkers markers = transaction.markers().of(collection.collectionId(), docId);
    Eviction eviction = markers.eviction();
    return eviction != null
        && eviction.status() != Eviction.Status.DELETED
        && transaction.access().isAllowed(principal, Permission.READ, collection, docId)
        && !markers.isErased();
  }

  private static DocId last(List<DocId> docIds) {
    return docIds.getLast();
  }
}
