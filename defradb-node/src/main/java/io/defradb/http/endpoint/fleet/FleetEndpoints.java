package io.defradb.http.endpoint.fleet;

import io.defradb.fleet.Fleet;
import io.defradb.http.Endpoint;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;

/** Lists the HTTP endpoints below {@code /api/v0/fleet}. */
public final class FleetEndpoints {
  private FleetEndpoints() {}

  /** Returns the endpoints. */
  public static List<Endpoint> all(Fleet fleet, InstantSource clock) {
    return Stream.of(
            StatusRoute.all(clock),
            CheckRoute.all(),
            DescriptionRoutes.all(),
            MemberRoutes.all(),
            KeyRoutes.all())
        .flatMap(List::stream)
        .<Endpoint>map(route -> new FleetEndpoint(route, fleet))
        .toList();
  }
}
