package io.defradb.http.endpoint.login;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;
import static io.defradb.http.endpoint.login.LoginRoute.operation;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Response;
import io.defradb.http.login.ApiKey;
import io.defradb.http.login.Holdings;
import io.defradb.http.login.KeyRecipients;
import io.defradb.http.login.Logins;
import io.defradb.json.Selector;
import io.defradb.text.Quantities;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The operations below {@code /api/v0/api-keys}. */
record ApiKeyRoutes(Logins logins, InstantSource clock, SecureRandom random) {
  private static final Duration LIFETIME_MAX = Duration.ofDays(36_500);

  private record KeyRequest(
      String name, Set<String> roles, @Selector @Nullable String expiresIn, boolean inherit) {}

  private record Key(
      String id,
      String name,
      String principal,
      Collection<String> roles,
      Instant created,
      @Nullable Instant expires) {
    static Key of(ApiKey it) {
      return new Key(it.id(), it.name(), it.principal(), it.roles(), it.created(), it.expires());
    }
  }

  private record CreatedKey(
      @JsonUnwrapped Key details, String key, @JsonInclude(NON_EMPTY) String warning) {}

  private record ListedKey(
      @JsonUnwrapped Key details, @JsonInclude(NON_EMPTY) List<String> granted) {}

  private record RevokedKey(
      @JsonUnwrapped Key details,
      @JsonInclude(NON_EMPTY) List<String> ended,
      @Nullable String warning) {}

  List<Endpoint> all() {

    return List.of(
        new LoginRoute(
            operation(
                    Method.POST,
                    "/api-keys",
                    "api_key_create",
                    "Create an API key, which only this response shows")
                .jsonBody(KeyRequest.class)
                .answers(CreatedKey.class),
            logins,
            (call, store, transaction) -> create(call, new Holdings(store, transaction))),
        new LoginRoute(
            operation(Method.GET, "/api-keys", "api_key_list", "List the API keys")
                .answersListOf(ListedKey.class),
            logins,
            (call, store, transaction) -> list(new Holdings(store, transaction))),
        new LoginRoute(
            operation(Method.DELETE, "/api-keys/{id}", "api_key_revoke", "Revoke an API key")
                .pathParameter("id", "ID of the key")
                .answers(RevokedKey.class),
            logins,
            (call, store, transaction) ->
                revoke(call.pathParameter("id"), new Holdings(store, transaction))));
  }

  private Response create(HttpCall call, Holdings holdings) {
    KeyRequest body = call.bodyJson(KeyRequest.class);
    Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
    String lifetime = body.expiresIn();
    ApiKey.Issued issued =
        ApiKey.issue(
            LoginRoute.checkedName(body.name()),
            Set.copyOf(body.roles()),
            now,
            lifetime == null ? null : expiry(now, lifetime),
            random);
    List<String> inherited =
        body.inherit() ? List.of() : inherited(call, issued.key().principal(), holdings);
    holdings.store().add(issued.key());
    String warning =
        LoginRoute.warning(
            logins,
            inherited.isEmpty()
                ? List.of()
                : List.of("by its name, the key also has " + String.join(", ", inherited)));
    return Response.json(new CreatedKey(Key.of(issued.key()), issued.text(), warning));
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
  private Response revoke(String id, Holdings holdings) {
    ApiKey key = holdings.store().revoke(id);
    List<String> others =
        holdings.store().keysOf(key.principal()).stream()
            .filter(it -> it.isValid(clock.instant()))
            .map(ApiKey::id)
            .toList();
    if (!others.isEmpty()) {
      String warning = "other keys of this name stay valid: " + String.join(", ", others);
      return Response.json(new RevokedKey(Key.of(key), List.of(), warning));
    }
    List<String> ended = holdings.endOnNode(key.principal());
    Optional<String> warning =
        new KeyRecipients(holdings.transaction().local()).warning(key.principal());
    return Response.json(new RevokedKey(Key.of(key), ended, warning.orElse(null)));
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

  private static Response list(Holdings holdings) {
    return Response.json(
        holdings.store().keys().stream()
            .map(key -> new ListedKey(Key.of(key), holdings.onNode(key.principal())))
            .toList());
  }
}
