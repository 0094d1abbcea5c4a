package io.defradb.http.endpoint.store;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.http.Endpoint;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.endpoint.SeparateEndpoint;
import io.defradb.text.Quantities;
import java.util.List;
import java.util.Objects;

/** Defines the endpoints that maintain the store. */
public final class StoreEndpoints {

  private static final String LINES = "application/x-ndjson";
  private static final String DEFAULT_RATE = "32MB";

  private StoreEndpoints() {}

  public static List<Endpoint> all(StoreControl store) {
    return List.of(
        new SeparateEndpoint(
            Operation.guarded(
                    Permission.NODE_DUMP,
                    Method.POST,
                    "/storage/verify",
                    "store_verify",
                    "retention",
                    "Check the store for damage")
                .query("rate", "Bytes to read per second; 0 = no limit; default " + DEFAULT_RATE)
                .codedErrors()
                .answers(LINES, "{\"type\":\"string\"}"),
            call -> {
              long rate =
                  Quantities.parseSize(
                      Objects.requireNonNullElse(call.query("rate"), DEFAULT_RATE));
              return Response.stream(LINES, VerificationStream.begin(store, rate));
            }),
        new SeparateEndpoint(
            rotation(Method.POST, "store_rotate_key", "Replace the store's encryption key"),
            call -> {
              store.rotateKey();
              return Response.json(store.rotation());
            }),
        new SeparateEndpoint(
            rotation(
                Method.GET,
                "store_key_rotation",
                "Show whether the former encryption key is needed"),
            call -> Response.json(store.rotation())));
  }

  private static Operation rotation(Method method, String id, String summary) {
    return Operation.guarded(
            Permission.BACKUP_IMPORT, method, "/storage/key-rotation", id, "retention", summary)
        .codedErrors()
        .answers(StoreControl.Rotation.class);
  }
}
