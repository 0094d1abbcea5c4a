package io.defradb.http.endpoint.p2p;

import io.defradb.acp.NodeAccess;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.Replication;
import java.util.List;

/**
 * Defines the HTTP endpoint {@code POST /api/v0/p2p/documents/fetch}, which makes the node fetch
 * documents with their commit history from one given peer. The request names the heads that the
 * peer has.
 */
final class FetchRoute {
  private static final int DOCUMENTS_MAX = 10_000;
  private static final String RESULT =
      """
      {"type":"array","items":{"type":"object","properties":{"DocID":{"type":"string"},
      "State":{"type":"string","enum":["applied","key_missing","failed"]},
      "Error":{"type":"string"}}}}\
      """;

  private static final JsonShape SHAPE =
      PeerJson.withPeer(JsonShape.of("http.fetchRequest"))
          .text("Collection")
          .objects(
              "Documents",
              JsonShape.of("http.documentHeads").text("DocID").texts("Heads").texts("Below"));

  private FetchRoute() {}

  static List<P2pRoute> all() {
    return List.of(
        new P2pRoute(
            P2pEndpoints.api(
                    Method.POST,
                    "/p2p/documents/fetch",
                    "peer_fetch_documents",
                    "Fetch documents with their history from one peer")
                .jsonBody(SHAPE)
                .answers(RESULT),
            FetchRoute::fetch));
  }

  private static Response fetch(Replication replication, HttpCall call) {
    JsonMembers body = call.bodyJson(SHAPE);
    // The caller becomes the owner of documents that the peer gives to this node's identity.
    call.requireGranted(
        NodeAccess.Permission.PEER_CHANGE,
        transaction ->
            transaction.catalog().hasFieldPolicies()
                && transaction.catalog().requireByName(body.text("Collection")).policy() != null,
        "a fetch of protected documents on a node with protected fields");
    if (body.get("Documents").size() > DOCUMENTS_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "too many documents to fetch", "Max", DOCUMENTS_MAX);
    }
    List<DocumentHeads> documents =
        body.list(
            "Documents",
            document ->
                new DocumentHeads(
                    document.text("DocID"), document.texts("Heads"), document.texts("Below")));
    return new Response.Async(
        replication
            .fetch(PeerJson.peer(body), body.text("Collection"), documents, call.principal())
            .thenApply(FetchRoute::answer));
  }

  private static Response answer(List<FetchedDocument> fetched) {
    var json = new JsonWriter().beginArray();
    for (FetchedDocument document : fetched) {
      json.beginObject().name("DocID").string(document.docId());
      json.name("State").string(state(document.state()));
      json.name("Error").string(document.error()).endObject();
    }
    return Response.json(json.endArray());
  }

  private static String state(FetchedDocument.State state) {
    return switch (state) {
      case APPLIED -> "applied";
      case KEY_MISSING -> "key_missing";
      case FAILED, SKIPPED -> "failed";
    };
  }
}
