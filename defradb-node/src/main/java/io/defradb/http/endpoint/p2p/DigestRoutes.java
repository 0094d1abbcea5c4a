package io.defradb.http.endpoint.p2p;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Response;
import io.defradb.json.Selector;
import io.defradb.replication.CollectionDigest;
import io.defradb.replication.DocumentDifference;
import io.defradb.replication.PeerInfo;
import io.defradb.replication.Replication;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Defines the HTTP endpoints {@code GET /api/v0/p2p/digest}, which hashes collections to show
 * whether two nodes have the same documents, and {@code POST /api/v0/p2p/compare}, which lists the
 * differing ones.
 */
final class DigestRoutes {
  private static final int DOCUMENTS = 1000;
  private static final int DOCUMENTS_MAX = 100_000;

  private record CompareRequest(
      @JsonProperty("Info") @Nullable PeerInfo peer,
      @JsonProperty("Collections") @Selector List<String> collections,
      @JsonProperty("Limit") @Nullable Long limit) {}

  private DigestRoutes() {}

  static List<P2pRoute> all() {
    return List.of(
        new P2pRoute(
            P2pEndpoints.api(
                    Method.GET,
                    "/p2p/digest",
                    "peer_digest",
                    "Get digests that are equal on nodes with the same documents")
                .query("collections", "Collection names, separated by commas")
                .answersListOf(CollectionDigest.class),
            DigestRoutes::digest),
        new P2pRoute(
            P2pEndpoints.api(
                    Method.POST,
                    "/p2p/compare",
                    "peer_compare",
                    "List the documents that differ from those of a peer")
                .jsonBody(CompareRequest.class)
                .answersListOf(DocumentDifference.class),
            DigestRoutes::compare));
  }

  private static Response digest(Replication replication, HttpCall call) {
    List<String> collections = call.queryList("collections");
    return new Response.Async(replication.digest(collections).thenApply(Response::json));
  }

  private static Response compare(Replication replication, HttpCall call) {
    CompareRequest body = call.bodyJson(CompareRequest.class);
    return new Response.Async(
        replication
            .compare(PeerJson.orEmpty(body.peer()), body.collections(), limit(body))
            .thenApply(Response::json));
  }

  private static int limit(CompareRequest body) {
    long limit = body.limit() == null ? DOCUMENTS : body.limit();
    if (limit < 1 || limit > DOCUMENTS_MAX) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "the limit is out of range", "Max", DOCUMENTS_MAX);
    }
    return (int) limit;
  }
}
