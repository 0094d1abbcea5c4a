package io.defradb.http.endpoint.p2p;

import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Response;
import io.defradb.json.Required;
import io.defradb.replication.Acknowledgements;
import io.defradb.replication.Replication;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;

/** Defines the HTTP operations that show the node's account, and acknowledge its entries. */
final class AccountRoutes {
  private record AcknowledgementRequest(@Required SortedSet<String> entries) {}

  private AccountRoutes() {}

  static List<P2pRoute> all() {
    return List.of(
        new P2pRoute(
            P2pEndpoints.api(
                    Method.GET,
                    "/p2p/account",
                    "peer_account",
                    "Get the pending, withheld and lost writes, and the warnings")
                .answers(AccountBody.class),
            AccountRoutes::show),
        new P2pRoute(
            P2pEndpoints.api(
                    Method.POST,
                    "/p2p/acknowledge",
                    "peer_acknowledge",
                    "Hide entries of the account and warnings until they grow")
                .codedErrors()
                .jsonBody(AcknowledgementRequest.class),
            AccountRoutes::acknowledge));
  }

  private static Response show(Replication replication, HttpCall call) {
    return Response.json(AccountBody.of(replication.account(), replication.warnings()));
  }

  private static Response acknowledge(Replication replication, HttpCall call) {
    Set<String> ids = call.bodyJson(AcknowledgementRequest.class).entries();
    Acknowledgements.check(
        ids, Acknowledgements.ids(replication.account().entries(), replication.warnings()));
    replication.acknowledge(ids);
    return Response.empty();
  }
}
