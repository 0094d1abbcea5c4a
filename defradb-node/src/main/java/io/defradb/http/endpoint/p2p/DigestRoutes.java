package io.defradb.http.endpoint.p2p;

import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.replication.CheckReport;
import io.defradb.replication.CollectionDigest;
import io.defradb.replication.DocumentDifference;
import io.defradb.replication.Replication;
import java.util.List;

/**
 * Defines the HTTP endpoints {@code GET /api/v0/p2p/digest}, which hashes collections to show
 * whether two nodes have the same documents, and {@code POST /api/v0/p2p/compare}, which lists the
 * differing ones.
 */
final class DigestRoutes {
  private static final int DOCUMENTS = 1000;
  private static final int DOCUMENTS_MAX = 100_000;

  private static final JsonShape COMPARISON =
      PeerJson.withPeer(JsonShape.of("http.compareRequest"))
          .texts("Collections")
          .integer("Limit")
          .selecting("Collections");

  private static final String TEXT = "{\"type\":\"string\"}";
  private static final String DIGESTS =
      """
      {"type":"array","items":{"type":"object","properties":{"Collection":{"type":"string"},
      "CollectionID":{"type":"string"},"Documents":{"type":"integer",
      "description":"With deleted ones"},"Digest":{"type":"string"}}}}\
      """;
  private static final String DIFFERENCES =
      "{\"type\":\"array\",\"items\":{\"type\":\"object\",\"properties\":{\"Collection\":"
          + TEXT
          + ",\"DocID\":{\"type\":\"string\",\"description\":\"Empty for the collection's own"
          + " commits\"},\"Here\":"
          + P2pEndpoints.NAMES
          + ",\"There\":"
          + P2pEndpoints.NAMES
          + ",\"Kind\":{\"type\":\"string\",\"enum\":[\"lost\",\"missing\",\"different\",\"unapplied\","
          + "\"unverified\",\"overdue\",\"pending\"]}"
          + ",\"Error\":{\"type\":\"string\",\"description\":\"Why a collection was not compared"
          + " completely, or an explanation of the kind\"}}}}";

  private DigestRoutes() {}

  static List<P2pRoute> all() {
    return List.of(
        new P2pRoute(
            P2pEndpoints.api(
                    Method.GET,
                    "/p2p/digest",
                    "peer_digest",
                    "Get digests that are equal on nodes with the same documents")
                .query("collections", "Collection names, separated by commas", TEXT)
                .answers(DIGESTS),
            DigestRoutes::digest),
        new P2pRoute(
            P2pEndpoints.api(
                    Method.POST,
                    "/p2p/compare",
                    "peer_compare",
                    "List the documents that differ from those of a peer")
                .jsonBody(COMPARISON)
                .answers(DIFFERENCES),
            DigestRoutes::compare));
  }

  private static Response digest(Replication replication, HttpCall call) {
    List<String> collections = call.queryList("collections");
    return new Response.Async(replication.digest(collections).thenApply(DigestRoutes::digests));
  }

  private static Response digests(List<CollectionDigest> digests) {
    var json = new JsonWriter().beginArray();
    for (CollectionDigest digest : digests) {
      json.beginObject().name("Collection").string(digest.collection());
      json.name("CollectionID").string(digest.collectionId());
      json.name("Documents").number(digest.documents());
      json.name("Digest").string(digest.digest()).endObject();
    }
    return Response.json(json.endArray());
  }

  private static Response compare(Replication replication, HttpCall call) {
    JsonMembers body = call.bodyJson(COMPARISON);
    return new Response.Async(
        replication
            .compare(PeerJson.peer(body), body.texts("Collections"), limit(body))
            .thenApply(DigestRoutes::differences));
  }

  private static int limit(JsonMembers body) {
    if (!body.isSet("Limit")) {
      return DOCUMENTS;
    }
    long limit = body.longInteger("Limit");
    if (limit < 1 || limit > DOCUMENTS_MAX) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "the limit is out of range", "Max", DOCUMENTS_MAX);
    }
    return (int) limit;
  }

  private static Response differences(List<DocumentDifference> differences) {
    var json = new JsonWriter().beginArray();
    for (DocumentDifference difference : differences) {
      json.beginObject().name("Collection").string(difference.collection());
      json.name("DocID").string(difference.docId());
      PeerJson.write(json.name("Here"), difference.here());
      PeerJson.write(json.name("There"), difference.there());
      CheckReport.Kind kind = difference.kind();
      if (kind != null) {
        json.name("Kind").string(kind.label());
      }
      if (!difference.error().isEmpty()) {
        json.name("Error").string(difference.error());
      }
      json.endObject();
    }
    return Response.json(json.endArray());
  }
}
