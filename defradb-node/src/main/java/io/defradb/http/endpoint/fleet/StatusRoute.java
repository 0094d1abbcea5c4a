package io.defradb.http.endpoint.fleet;

import io.defradb.fleet.Fleet;
import io.defradb.http.HttpCall;
import io.defradb.http.Response;
import io.defradb.json.Required;
import java.time.InstantSource;
import java.util.List;
import java.util.SortedSet;

/**
 * Defines the HTTP operation {@code GET /api/v0/fleet/status}, which lists the members with their
 * last reports. The response has the node's time, so that ages do not depend on the client's clock.
 * It also defines the operation that acknowledges what the status shows.
 */
final class StatusRoute {
  private record AcknowledgementRequest(
      @Required String name, @Required SortedSet<String> entries) {}

  private StatusRoute() {}

  static List<FleetRoute> all(InstantSource clock) {
    return List.of(
        new FleetRoute(
            FleetRoute.get("/fleet/status", "fleet_status", "List the members and their state")
                .answers(FleetStatusBody.class),
            (fleet, call) ->
                fleet
                    .status()
                    .map(status -> Response.json(FleetStatusBody.of(status, clock.instant())))
                    .orElseGet(StatusRoute::noFleet)),
        new FleetRoute(
            FleetRoute.post(
                    "/fleet/acknowledge",
                    "fleet_acknowledge",
                    "Hide entries of a member's account and its warnings until they grow")
                .jsonBody(AcknowledgementRequest.class),
            StatusRoute::acknowledge));
  }

  private static Response acknowledge(Fleet fleet, HttpCall call) {
    AcknowledgementRequest body = call.bodyJson(AcknowledgementRequest.class);
    fleet.acknowledge(body.name(), body.entries());
    return Response.empty();
  }

  private static Response noFleet() {
    return Response.error(
        404,
        "this node belongs to no fleet: create one with \"defradb fleet apply\", or join one with"
            + " \"defradb start --join\"");
  }
}
