package io.defradb.http.endpoint.p2p;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.defradb.acp.NodeAccess;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Response;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.PeerInfo;
import io.defradb.replication.Replication;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Defines the HTTP endpoint {@code POST /api/v0/p2p/documents/fetch}, which makes the node fetch
 * documents with their commit history from one given peer. The request names the heads that the
 * peer has.
 */
final class FetchRoute {
  private static final int DOCUMENTS_MAX = 10_000;

  private record FetchRequest(
      @JsonProperty("Info") @Nullable PeerInfo peer,
      @JsonProperty("Collection") String collection,
      @JsonProperty("Documents") List<DocumentHeads> documents) {}

  private enum State {
    APPLIED,
    KEY_MISSING,
    FAILED
  }

  private record Fetched(
      @JsonProperty("DocID") String docId,
      @JsonProperty("State") State state,
      @JsonProperty("Error") String error) {
    static Fetched of(FetchedDocument document) {
      State state =
          switch (document.state()) {
            case APPLIED -> State.APPLIED;
            case KEY_MISSING -> State.KEY_MISSING;
            case FAILED, SKIPPED -> State.FAILED;
          };
      return new Fetched(document.docId(), state, document.error());
    }
  }

  private FetchRoute() {}

  static List<P2pRoute> all() {
    return List.of(
        new P2pRoute(
            P2pEndpoints.api(
                    Method.POST,
                    "/p2p/documents/fetch",
                    "peer_fetch_documents",
                    "Fetch documents with their history from one peer")
                .jsonBody(FetchRequest.class)
                .answersListOf(Fetched.class),
            FetchRoute::fetch));
  }

  private static Response fetch(Replication replication, HttpCall call) {
    FetchRequest body = call.bodyJson(FetchRequest.class);
    // The caller becomes the owner of documents that the peer gives to this node's identity.
    call.requireGranted(
        NodeAccess.Permission.PEER_CHANGE,
        transaction ->
            transaction.catalog().hasFieldPolicies()
                && transaction.catalog().requireByName(body.collection()).policy() != null,
        "a fetch of protected documents on a node with protected fields");
    if (body.documents().size() > DOCUMENTS_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "too many documents to fetch", "Max", DOCUMENTS_MAX);
    }
    return new Response.Async(
        replication
            .fetch(
                PeerJson.orEmpty(body.peer()),
                body.collection(),
                body.documents(),
                call.principal())
            .thenApply(fetched -> Response.json(fetched.stream().map(Fetched::of).toList())));
  }
}
