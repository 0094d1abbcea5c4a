package io.defradb.http.endpoint.login;

import static io.defradb.http.endpoint.login.LoginRoute.TEXT;
import static io.defradb.http.endpoint.login.LoginRoute.TEXTS;
import static io.defradb.http.endpoint.login.LoginRoute.array;
import static io.defradb.http.endpoint.login.LoginRoute.object;
import static io.defradb.http.endpoint.login.LoginRoute.operation;
import static io.defradb.http.endpoint.login.LoginRoute.writeNames;

import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.login.ApiKey;
import io.defradb.http.login.LoginStore;
import io.defradb.http.login.Logins;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.text.Quantities;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;

/** The operations below {@code /api/v0/api-keys}. */
record ApiKeyRoutes(Logins logins, InstantSource clock, SecureRandom random) {
  private static final Duration LIFETIME_MAX = Duration.ofDays(36_500);
  private static final JsonShape SHAPE =
      JsonShape.of("apiKey").text("name").texts("roles").text("expiresIn");

  List<Endpoint> all() {
    String key =
        object(
            "id",
            TEXT,
            "name",
            TEXT,
            "principal",
            TEXT,
            "roles",
            TEXTS,
            "created",
            TEXT,
            "expires",
            TEXT,
            "key",
            TEXT,
            "warning",
            TEXT);
    return List.of(
        new LoginRoute(
            operation(
                    Method.POST,
                    "/api-keys",
                    "api_key_create",
                    "Create an API key, which only this response shows")
                .jsonBody(object("name", TEXT, "roles", TEXTS, "expiresIn", TEXT))
                .answers(key),
            logins,
            (call, store, transaction) -> create(call, store)),
        new LoginRoute(
            operation(Method.GET, "/api-keys", "api_key_list", "List the API keys")
                .answers(array(key)),
            logins,
            (call, store, transaction) -> list(store)),
        new LoginRoute(
            operation(Method.DELETE, "/api-keys/{id}", "api_key_revoke", "Revoke an API key")
                .pathParameter("id", "ID of the key", TEXT)
                .answers(key),
            logins,
            (call, store, transaction) ->
                write(new JsonWriter(), store.revoke(call.pathParameter("id"))).endObject()));
  }

  private JsonWriter create(HttpCall call, LoginStore store) {
    JsonMembers body = call.bodyJson(SHAPE);
    Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
    String lifetime = body.textOrNull("expiresIn");
    ApiKey.Issued issued =
        ApiKey.issue(
            LoginRoute.checkedName(body.text("name")),
            Set.copyOf(body.texts("roles")),
            now,
            lifetime == null ? null : expiry(now, lifetime),
            random);
    store.add(issued.key());
    return LoginRoute.end(
        write(new JsonWriter(), issued.key()).name("key").string(issued.text()), logins);
  }

  private static Instant expiry(Instant now, String lifetime) {
    Duration age = Quantities.parseAge(lifetime);
    if (age.isZero() || age.compareTo(LIFETIME_MAX) > 0) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "a key expires after more than 0 seconds and at most 100 years, or never");
    }
    return now.plus(age);
  }

  private static JsonWriter list(LoginStore store) {
    var json = new JsonWriter().beginArray();
    store.keys().forEach(key -> write(json, key).endObject());
    return json.endArray();
  }

  /** Writes a key as an object that is still open. */
  private static JsonWriter write(JsonWriter json, ApiKey key) {
    json.beginObject().name("id").string(key.id()).name("name").string(key.name());
    json.name("principal").string(key.principal());
    writeNames(json, "roles", key.roles());
    json.name("created").string(key.created().toString());
    Instant expires = key.expires();
    return expires == null ? json : json.name("expires").string(expires.toString());
  }
}
