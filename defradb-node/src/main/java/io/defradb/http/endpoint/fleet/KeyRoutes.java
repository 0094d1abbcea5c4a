package io.defradb.http.endpoint.fleet;

import io.defradb.document.JsonWriter;
import io.defradb.fleet.Fleet;
import io.defradb.http.HttpCall;
import io.defradb.http.Response;
import io.defradb.json.JsonShape;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Defines the HTTP operations on a fleet's private key. All use POST, so that the key appears in no
 * URL and no cache.
 */
final class KeyRoutes {
  private static final JsonShape SHAPE = JsonShape.of("http.fleetKey").text("key");
  private static final String KEY =
      "{\"type\":\"object\",\"required\":[\"key\"],\"properties\":{\"key\":{\"type\":\"string\"}}}";

  private KeyRoutes() {}

  static List<FleetRoute> all() {
    return List.of(
        new FleetRoute(
            FleetRoute.post("/fleet/key/export", "fleet_key_export", "Get the fleet's private key")
                .answers(KEY),
            KeyRoutes::export),
        withKey("remove", "Delete the fleet's key from this hub, given a copy", Fleet::removeKey),
        withKey("import", "Store the fleet's key on this hub", Fleet::importKey),
        new FleetRoute(
            FleetRoute.post("/fleet/key/replace", "fleet_key_replace", "Replace the fleet's key"),
            (fleet, call) -> {
              fleet.replaceKey();
              return Response.empty();
            }));
  }

  private static Response export(Fleet fleet, HttpCall call) {
    return Response.json(
        new JsonWriter().beginObject().name("key").string(fleet.exportKey()).endObject());
  }

  private static FleetRoute withKey(String verb, String summary, BiConsumer<Fleet, String> action) {
    return new FleetRoute(
        FleetRoute.post("/fleet/key/" + verb, "fleet_key_" + verb, summary)
            .jsonBody(SHAPE.requiring("key")),
        (fleet, call) -> {
          action.accept(fleet, call.bodyJson(SHAPE).text("key").strip());
          return Response.empty();
        });
  }
}
