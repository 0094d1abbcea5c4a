package io.defradb.http.endpoint.acp;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.merge.UnknownRights;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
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

  private enum State {
    CLOSED,
    PUBLIC
  }

  private record Listed(
      @JsonProperty("DocID") DocId docId,
      @JsonProperty("State") State state,
      @JsonProperty("Peer") String peer) {
    static Listed of(UnknownRights it) {
      return new Listed(it.docId(), it.isClosed() ? State.CLOSED : State.PUBLIC, it.peerId());
    }
  }

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.PEER_READ,
            Method.GET,
            "/acp/document/unknown-rights",
            "list unknown rights",
            AcpEndpoints.TAG,
            "List the documents whose rights have not arrived")
        .query("collection", "The name of a collection")
        .queryOrEmpty("after", "The DocID after which the list continues")
        .answersListOf(Listed.class);
  }

  @Override
  public Response handle(HttpCall call) {
    String name = Objects.requireNonNullElse(call.query("collection"), "");
    String after = Objects.requireNonNullElse(call.query("after"), "");
    return call.transact(
        true,
        transaction -> {
          CollectionVersion collection = transaction.catalog().requireByName(name);
          DocId start = after.isEmpty() ? null : DocIds.parse(after);
          return Response.json(
              UnknownRights.list(transaction, collection, start, DOCUMENTS_MAX).stream()
                  .map(Listed::of)
                  .toList());
        });
  }
}
