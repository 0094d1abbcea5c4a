package io.defradb.http.endpoint.acp;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.merge.UnknownRights;
import io.defradb.document.DocIds;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.schema.CollectionVersion;
import java.util.Objects;

/**
 * The HTTP endpoint {@code GET /api/v0/acp/document/unknown-rights}, which lists the documents that
 * peers have delivered without their rights.
 */
record UnknownRightsEndpoint() implements Endpoint {
  private static final int DOCUMENTS_MAX = 1_000;
  private static final String TEXT = "{\"type\":\"string\"}";
  private static final String DOCUMENTS =
      """
      {"type":"array","items":{"type":"object","properties":{"DocID":{"type":"string"},
      "State":{"type":"string","enum":["closed","public"]},"Peer":{"type":"string"}}}}\
      """;

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.PEER_READ,
            Method.GET,
            "/acp/document/unknown-rights",
            "list unknown rights",
            AcpEndpoints.TAG,
            "List the documents whose rights have not arrived")
        .query("collection", "The name of a collection", TEXT)
        .queryOrEmpty("after", "The DocID after which the list continues")
        .answers(DOCUMENTS);
  }

  @Override
  public Response handle(HttpCall call) {
    String name = Objects.requireNonNullElse(call.query("collection"), "");
    String after = Objects.requireNonNullElse(call.query("after"), "");
    return call.transact(
        true,
        transaction -> {
          CollectionVersion collection = transaction.catalog().requireByName(name);
          var json = new JsonWriter().beginArray();
          for (UnknownRights document :
              UnknownRights.list(
                  transaction,
                  collection,
                  after.isEmpty() ? null : DocIds.parse(after),
                  DOCUMENTS_MAX)) {
            json.beginObject().name("DocID").string(document.docId().text());
            json.name("State").string(document.isClosed() ? "closed" : "public");
            json.name("Peer").string(document.peerId()).endObject();
          }
          return Response.json(json.endArray());
        });
  }
}
