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
import io.defradb.http.login.Holdings;
import io.defradb.http.login.KeyRecipients;
import io.defradb.http.login.Logins;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.text.Quantities;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The operations below {@code /api/v0/api-keys}. */
record ApiKeyRoutes(Logins logins, InstantSource clock, SecureRandom random) {
  private static final Duration LIFETIME_MAX = Duration.ofDays(36_500);
  private static final JsonShape SHAPE =
      JsonShape.of("apiKey")
          .text("name")
          .texts("roles")
          .text("expiresIn")
          .flag("inherit")
          .selecting("expiresIn");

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
            "granted",
            TEXTS,
            "ended",
            TEXTS,
            "warning",
            TEXT);
    return List.of(
        new LoginRoute(
            operation(
                    Method.POST,
                    "/api-keys",
                    "api_key_create",
                    "Create an API key, which only this response shows")
                .jsonBody(SHAPE)
                .answers(key),
            logins,
            (call, store, transaction) -> create(call, new Holdings(store, transaction))),
        new LoginRoute(
            operation(Method.GET, "/api-keys", "api_key_list", "List the API keys")
                .answers(array(key)),
            logins,
            (call, store, transaction) -> list(new Holdings(store, transaction))),
        new LoginRoute(
            operation(Method.DELETE, "/api-keys/{id}", "api_key_revoke", "Revoke an API key")
                .pathParameter("id", "ID of the key", TEXT)
                .answers(key),
            logins,
            (call, store, transaction) ->
                revoke(call.pathParameter("id"), new Holdings(store, transaction))));
  }

  private JsonWriter create(HttpCall call, Holdings holdings) {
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
    List<String> inherited =
        body.flag("inherit") ? List.of() : inherited(call, issued.key().principal(), holdings);
    holdings.store().add(issued.key());
    return LoginRoute.end(
        write(new JsonWriter(), issued.key()).name("key").string(issued.text()),
        logins,
        inherited.isEmpty()
            ? List.of()
            : List.of("by its name, the key also has " + String.join(", ", inherited)));
  }

  /**
   * Describes what a new key gets by its name. Throws if that includes documents of a revoked key.
   */
  private List<String> inherited(HttpCall call, String principal, Holdings holdings) {
    List<String> inherited = new ArrayList<>(holdings.onNode(principal));
    // In the writing transaction, the scan would conflict with every new protected document.
    long documents =
        call.transactSeparately(
            true,
            snapshot -> new Holdings(logins.store(snapshot), snapshot).countOnDocuments(principal));
    if (documents > 0 && holdings.store().isRetired(principal)) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "a revoked key of this name owns documents or has relationships to them, which a new key would inherit: choose another name, or add --inherit",
          "Relationships",
          documents);
    }
    if (documents > 0) {
      inherited.add("relationships to documents (" + documents + ")");
    }
    return inherited;
  }

  /** Deletes a key. With the last key of a name, the roles and relations of that name end, too. */
  private JsonWriter revoke(String id, Holdings holdings) {
    ApiKey key = holdings.store().revoke(id);
    JsonWriter json = write(new JsonWriter(), key);
    List<String> others =
        holdings.store().keysOf(key.principal()).stream()
            .filter(it -> it.isValid(clock.instant()))
            .map(ApiKey::id)
            .toList();
    if (!others.isEmpty()) {
      return json.name("warning")
          .string("other keys of this name stay valid: " + String.join(", ", others))
          .endObject();
    }
    writeIfAny(json, "ended", holdings.endOnNode(key.principal()));
    new KeyRecipients(holdings.transaction().local())
        .warning(key.principal())
        .ifPresent(text -> json.name("warning").string(text));
    return json.endObject();
  }

  private static void writeIfAny(JsonWriter json, String field, List<String> rights) {
    if (!rights.isEmpty()) {
      writeNames(json, field, rights);
    }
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

  private static JsonWriter list(Holdings holdings) {
    var json = new JsonWriter().beginArray();
    for (ApiKey key : holdings.store().keys()) {
      writeIfAny(write(json, key), "granted", holdings.onNode(key.principal()));
      json.endObject();
    }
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
