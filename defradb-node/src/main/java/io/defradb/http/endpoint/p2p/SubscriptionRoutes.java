package io.defradb.http.endpoint.p2p;

import io.defradb.document.JsonWriter;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.replication.Replication;
import io.defradb.replication.Subscriptions;
import java.util.List;
import java.util.function.Function;

/**
 * Defines the HTTP endpoints at {@code /api/v0/p2p/collections} and {@code /api/v0/p2p/documents},
 * which list, add and remove the node's subscriptions to peers' updates of collections or
 * documents.
 */
final class SubscriptionRoutes {
  private static final String NEW_ONLY = "new_only";

  private SubscriptionRoutes() {}

  /** Returns the routes. {@code hasNewOnly} is true if a subscription can omit the catch-up. */
  static List<P2pRoute> of(
      String path,
      String noun,
      Function<Replication, Subscriptions> subscriptions,
      boolean hasNewOnly) {
    String id = "peer_" + noun;
    Operation list =
        P2pEndpoints.api(Method.GET, path, id + "_list", "List " + noun + " with subscriptions");
    Operation add = P2pEndpoints.api(Method.POST, path, id + "_add", "Subscribe to " + noun);
    if (hasNewOnly) {
      add = add.queryFlag(NEW_ONLY, "Only changes from now on; fetch no existing documents");
    }
    Operation remove =
        P2pEndpoints.api(Method.DELETE, path, id + "_remove", "End " + noun + " subscriptions");
    return List.of(
        new P2pRoute(
            list.answers(P2pEndpoints.NAMES),
            (replication, call) ->
                Response.json(
                    PeerJson.write(new JsonWriter(), subscriptions.apply(replication).names()))),
        new P2pRoute(
            add.jsonBody(P2pEndpoints.NAMES),
            (replication, call) -> {
              List<String> names = PeerJson.texts(call.bodyJson());
              if (call.queryFlag(NEW_ONLY)) {
                subscriptions.apply(replication).addNewOnly(names);
              } else {
                subscriptions.apply(replication).add(names);
              }
              return new Response.Async(
                  replication.subscriptionsAnnounced().thenApply(done -> Response.empty()));
            }),
        new P2pRoute(
            remove.jsonBody(P2pEndpoints.NAMES),
            (replication, call) -> {
              subscriptions.apply(replication).remove(PeerJson.texts(call.bodyJson()));
              return Response.empty();
            }));
  }
}
