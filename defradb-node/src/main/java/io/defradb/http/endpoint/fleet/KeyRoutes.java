package io.defradb.http.endpoint.fleet;

import io.defradb.fleet.Fleet;
import io.defradb.http.Response;
import io.defradb.json.Required;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Defines the HTTP operations on a fleet's private key. All use POST, so that the key appears in no
 * URL and no cache.
 */
final class KeyRoutes {
  private record FleetKey(@Required String key) {}

  private KeyRoutes() {}

  static List<FleetRoute> all() {
    return List.of(
        new FleetRoute(
            FleetRoute.post("/fleet/key/export", "fleet_key_export", "Get the fleet's private key")
                .answers(FleetKey.class),
            (fleet, call) -> Response.json(new FleetKey(fleet.exportKey()))),
        withKey("remove", "Delete the fleet's key from this hub, given a copy", Fleet::removeKey),
        withKey("import", "Store the fleet's key on this hub", Fleet::importKey),
        new FleetRoute(
            FleetRoute.post("/fleet/key/replace", "fleet_key_replace", "Replace the fleet's key"),
            (fleet, call) -> {
              fleet.replaceKey();
              return Response.empty();
            }));
  }

  private static FleetRoute withKey(String verb, String summary, BiConsumer<Fleet, String> action) {
    return new FleetRoute(
        FleetRoute.post("/fleet/key/" + verb, "fleet_key_" + verb, summary)
            .jsonBody(FleetKey.class),
        (fleet, call) -> {
          action.accept(fleet, call.bodyJson(FleetKey.class).key().strip());
          return Response.empty();
        });
  }
}
