package io.defradb.http.endpoint.p2p;

import io.defradb.db.account.Account;
import io.defradb.document.JsonWriter;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Response;
import io.defradb.replication.NetworkReach;
import io.defradb.replication.PeerAccount;
import io.defradb.replication.Replication;
import java.util.List;
import java.util.Map;

/**
 * Defines the HTTP endpoints {@code GET /api/v0/p2p/info}, {@code reach} and {@code status}, which
 * report the node's peer ID and addresses, its reachability and its replication lag per peer.
 */
final class PeerRoutes {

  private PeerRoutes() {}

  static List<P2pRoute> all() {
    return List.of(
        new P2pRoute(
            P2pEndpoints.api(
                    Method.GET, "/p2p/info", "peer_info", "Get the node's peer ID and addresses")
                .answers(PeerJson.INFO),
            PeerRoutes::info),
        new P2pRoute(
            P2pEndpoints.api(
                    Method.GET,
                    "/p2p/reach",
                    "peer_reach",
                    "Get how peers can reach the node and are connected to it")
                .answers(NetworkReach.class),
            (replication, call) -> Response.json(replication.reach())),
        new P2pRoute(
            P2pEndpoints.api(
                    Method.GET, "/p2p/status", "peer_status", "Get the progress of each replicator")
                .answersListOf(PeerStatusBody.class),
            PeerRoutes::status));
  }

  private static Response info(Replication replication, HttpCall call) {
    var json = new JsonWriter();
    PeerJson.write(json, replication.info());
    return Response.json(json);
  }

  private static Response status(Replication replication, HttpCall call) {
    Map<String, PeerAccount> accounts = replication.accountsByPeer();
    var empty = new PeerAccount(Account.EMPTY, List.of());
    return Response.json(
        replication.status().stream()
            .map(status -> PeerStatusBody.of(status, accounts.getOrDefault(status.peerId(), empty)))
            .toList());
  }
}
