package io.defradb.http.endpoint.p2p;

import io.defradb.document.JsonWriter;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Response;
import io.defradb.json.JsonShape;
import io.defradb.replication.Acknowledgements;
import io.defradb.replication.Replication;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Defines the HTTP operations that show the node's account, and acknowledge its entries. */
final class AccountRoutes {
  private static final JsonShape ACKNOWLEDGEMENT =
      JsonShape.of("http.acknowledgementRequest").texts("entries");

  private AccountRoutes() {}

  static List<P2pRoute> all() {
    return List.of(
        new P2pRoute(
            P2pEndpoints.api(
                    Method.GET,
                    "/p2p/account",
                    "peer_account",
                    "Get the pending, withheld and lost writes, and the warnings")
                .answers("{\"type\":\"object\",\"properties\":{" + AccountJson.PROPERTIES + "}}"),
            AccountRoutes::show),
        new P2pRoute(
            P2pEndpoints.api(
                    Method.POST,
                    "/p2p/acknowledge",
                    "peer_acknowledge",
                    "Hide entries of the account and warnings until they grow")
                .codedErrors()
                .jsonBody(ACKNOWLEDGEMENT.requiring("entries")),
            AccountRoutes::acknowledge));
  }

  private static Response show(Replication replication, HttpCall call) {
    var json = new JsonWriter().beginObject();
    return Response.json(
        AccountJson.write(json, replication.account(), replication.warnings()).endObject());
  }

  private static Response acknowledge(Replication replication, HttpCall call) {
    Set<String> ids = new TreeSet<>(call.bodyJson(ACKNOWLEDGEMENT).texts("entries"));
    Acknowledgements.check(
        ids, Acknowledgements.ids(replication.account().entries(), replication.warnings()));
    replication.acknowledge(ids);
    return Response.empty();
  }
}
