package io.defradb.http.endpoint.p2p;

import io.defradb.http.Method;
import io.defradb.http.Response;
import io.defradb.json.Required;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.AdmittedPeers;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Defines the HTTP operations that admit peers to named collections. */
final class AdmissionRoutes {
  private static final String PATH = "/p2p/admissions";

  private record Admission(@Required String peer, @Required SortedSet<String> collections) {}

  private record Rejection(String peer, String remedy) {}

  private record Admissions(
      boolean closed, boolean open, List<Admission> peers, List<Rejection> rejected) {}

  private AdmissionRoutes() {}

  static List<P2pRoute> all(Supplier<AdmittedPeers> peers) {
    return List.of(
        new P2pRoute(
            P2pEndpoints.api(
                    Method.GET, PATH, "peer_admissions", "List the admitted and the rejected peers")
                .answers(Admissions.class),
            (replication, call) -> list(peers.get())),
        new P2pRoute(
            P2pEndpoints.api(
                    Method.POST,
                    PATH,
                    "peer_admit",
                    "Set the collections of a peer: * for all, none to end its admission")
                .codedErrors()
                .jsonBody(Admission.class),
            (replication, call) -> {
              Admission body = call.bodyJson(Admission.class);
              peers.get().admit(PeerId.parse(body.peer()), Set.copyOf(body.collections()));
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
    List<Admission> admitted = new ArrayList<>();
    peers.all().forEach((peer, names) -> admitted.add(new Admission(peer, new TreeSet<>(names))));
    List<Rejection> rejected =
        peers.refusals().remedies().entrySet().stream()
            .map(it -> new Rejection(it.getKey().toString(), it.getValue()))
            .toList();
    return Response.json(new Admissions(peers.isClosed(), peers.isOpen(), admitted, rejected));
  }
}
