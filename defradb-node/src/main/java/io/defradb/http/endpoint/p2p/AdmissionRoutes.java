package io.defradb.http.endpoint.p2p;

import io.defradb.document.JsonWriter;
import io.defradb.http.Method;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.AdmittedPeers;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** Defines the HTTP operations that admit peers to named collections. */
final class AdmissionRoutes {
  private static final String PATH = "/p2p/admissions";
  private static final JsonShape ADMISSION =
      JsonShape.of("admission").text("peer").texts("collections").requiring("peer", "collections");
  private static final String LIST =
      """
      {"type":"object","properties":{"closed":{"type":"boolean"},"open":{"type":"boolean"},
      "peers":{"type":"array","items":%s},"rejected":{"type":"array","items":{"type":"object",
      "properties":{"peer":{"type":"string"},"remedy":{"type":"string"}}}}}}\
      """;

  private AdmissionRoutes() {}

  static List<P2pRoute> all(Supplier<AdmittedPeers> peers) {
    return List.of(
        new P2pRoute(
            P2pEndpoints.api(
                    Method.GET, PATH, "peer_admissions", "List the admitted and the rejected peers")
                .answers(LIST.formatted(ADMISSION.schema())),
            (replication, call) -> list(peers.get())),
        new P2pRoute(
            P2pEndpoints.api(
                    Method.POST,
                    PATH,
                    "peer_admit",
                    "Set the collections of a peer: * for all, none to end its admission")
                .codedErrors()
                .jsonBody(ADMISSION),
            (replication, call) -> {
              JsonMembers body = call.bodyJson(ADMISSION);
              peers
                  .get()
                  .admit(PeerId.parse(body.text("peer")), Set.copyOf(body.texts("collections")));
              return Response.empty();
            }),
        new P2pRoute(
            P2pEndpoints.api(
                    Method.POST,
                    PATH + "/close",
                    "peer_admissions_close",
                    "Exclude all peers that are not admitted, also local and otherwise named ones")
                .codedErrors(),
            (replication, call) -> {
              peers.get().close();
              return Response.empty();
            }),
        new P2pRoute(
            P2pEndpoints.api(
                Method.DELETE,
                PATH,
                "peer_admissions_delete",
                "Delete the list, and open the node to every peer"),
            (replication, call) -> {
              peers.get().open();
              return Response.empty();
            }));
  }

  private static Response list(AdmittedPeers peers) {
    var json = new JsonWriter().beginObject().name("closed").bool(peers.isClosed());
    json.name("open").bool(peers.isOpen()).name("peers").beginArray();
    peers
        .all()
        .forEach((peer, collections) -> {
          PeerJson.write(
              json.beginObject().name("peer").string(peer).name("collections"),
              collections.stream().sorted().toList());
          json.endObject();
        });
    json.endArray().name("rejected").beginArray();
    peers
        .refusals()
        .remedies()
        .forEach((peer, remedy) ->
            json.beginObject()
                .name("peer")
                .string(peer.toString())
                .name("remedy")
                .string(remedy)
                .endObject());
    return Response.json(json.endArray().endObject());
  }
}
