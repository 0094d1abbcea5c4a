package io.defradb.http.endpoint.p2p;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.NodeAccess;
import io.defradb.document.JsonWriter;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType.MapOf;
import io.defradb.json.JsonType.Simple;
import io.defradb.replication.Replication;
import io.defradb.replication.Replicator;
import io.defradb.replication.ReplicatorTarget;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Defines the HTTP endpoints at {@code /api/v0/p2p/replicators}, which list, add and remove
 * replicators: the peers to which this node pushes its commits.
 */
final class ReplicatorRoutes {
  private static final String PATH = "/p2p/replicators";

  /** The clients of the Go node send null or an empty list for all collections. */
  private static final JsonShape TARGET =
      PeerJson.withPeer(JsonShape.of("http.ReplicatorParams"))
          .texts("Collections")
          .texts("DocIDs")
          .selecting("DocIDs");

  private static final JsonShape SHAPE =
      TARGET.flag("Trusted").with("Filter", new MapOf(Simple.OBJECT)).selecting("DocIDs", "Filter");
  private static final String LIST =
      "{\"type\":\"array\",\"items\":{\"type\":\"object\",\"properties\":{\"Info\":"
          + PeerJson.INFO
          + ",\"CollectionIDs\":"
          + P2pEndpoints.NAMES
          + ",\"DocIDs\":"
          + P2pEndpoints.NAMES
          + ",\"Trusted\":{\"type\":\"boolean\"},\"Filter\":{\"type\":\"object\"},\"Status\":{\"type\":\"integer\"},\"LastStatusChange\":{\"type\":\"string\"}}}}";

  private ReplicatorRoutes() {}

  static List<P2pRoute> all() {
    return List.of(
        new P2pRoute(
            P2pEndpoints.api(Method.GET, PATH, "peer_replicator_list", "List replicators")
                .answers(LIST),
            ReplicatorRoutes::list),
        new P2pRoute(
            P2pEndpoints.api(Method.POST, PATH, "peer_replicator_set", "Add or extend a replicator")
                .jsonBody(SHAPE),
            (replication, call) ->
                new Response.Async(
                    replication
                        .setReplicator(checkedTarget(replication, call))
                        .thenApply(done -> Response.empty()))),
        new P2pRoute(
            P2pEndpoints.api(Method.DELETE, PATH, "peer_replicator_delete", "Remove a replicator")
                .jsonBody(TARGET),
            (replication, call) ->
                new Response.Async(
                    replication
                        .deleteReplicator(target(call.bodyJson(TARGET)))
                        .thenApply(done -> Response.empty()))));
  }

  /**
   * A trusted target gets the keys of protected fields, and documents that a chain would deny. A
   * request without {@code Trusted} keeps the stored flag, and can name any peer by an address.
   */
  private static ReplicatorTarget checkedTarget(Replication replication, HttpCall call) {
    ReplicatorTarget target = target(call.bodyJson(SHAPE));
    Boolean trusted = target.trusted();
    if (trusted == null
        ? replication.replicators().stream().anyMatch(Replicator::isTrusted)
        : trusted) {
      call.requireGranted(
          NodeAccess.Permission.PEER_CHANGE,
          transaction ->
              transaction.access().isExternal() || transaction.catalog().hasFieldPolicies(),
          "a request that can add or extend a trusted replicator, on a node with protected fields or SourceHub,");
    }
    return target;
  }

  private static ReplicatorTarget target(JsonMembers body) {
    return new ReplicatorTarget(
        PeerJson.peer(body),
        body.texts("Collections"),
        body.texts("DocIDs"),
        body.isSet("Trusted") ? body.flag("Trusted") : null,
        filters(body.get("Filter")));
  }

  private static Map<String, String> filters(JsonNode byCollection) {
    var filters = new HashMap<String, String>();
    for (Map.Entry<String, JsonNode> filter : byCollection.properties()) {
      filters.put(filter.getKey(), filter.getValue().toString());
    }
    return filters;
  }

  private static Response list(Replication replication, HttpCall call) {
    var json = new JsonWriter().beginArray();
    replication.replicators().forEach(replicator -> write(json, replicator));
    return Response.json(json.endArray());
  }

  /**
   * Writes a replicator. Documents, trust and filters are additions to the Go node's format,
   * omitted if not set.
   */
  private static void write(JsonWriter json, Replicator replicator) {
    PeerJson.write(json.beginObject().name("Info"), replicator.peer());
    PeerJson.write(json.name("CollectionIDs"), replicator.collectionIds());
    if (!replicator.docIds().isEmpty()) {
      PeerJson.write(json.name("DocIDs"), replicator.docIds());
    }
    if (replicator.isTrusted()) {
      json.name("Trusted").bool(true);
    }
    if (!replicator.filters().isEmpty()) {
      json.name("Filter").beginObject();
      replicator
          .filters()
          .forEach((collection, filter) -> {
            byte[] encoded = filter.getBytes(StandardCharsets.UTF_8);
            json.name(collection).raw(encoded, 0, encoded.length);
          });
      json.endObject();
    }
    json.name("Status").number(replicator.isActive() ? 0 : 1);
    json.name("LastStatusChange").string(replicator.lastStatusChange().toString()).endObject();
  }
}
