package io.defradb.http.endpoint.login;

import static io.defradb.http.endpoint.login.LoginRoute.operation;

import io.defradb.acp.NodeAccess;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Response;
import io.defradb.http.login.Holdings;
import io.defradb.http.login.KeyRecipients;
import io.defradb.http.login.Logins;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Lists the HTTP endpoints for API keys, roles, the list of administrators and the owner. */
public final class LoginEndpoints {
  private record Owner(String owner) {}

  private record OwnerChange(String owner, String formerOwner, @Nullable String warning) {}

  private record Actors(List<String> owner, List<String> admin, List<String> connector) {}

  private LoginEndpoints() {}

  public static List<Endpoint> all(Logins logins, InstantSource clock, SecureRandom random) {
    var all = new ArrayList<>(new ApiKeyRoutes(logins, clock, random).all());
    all.addAll(new RoleRoutes(logins).all());
    all.add(
        new LoginRoute(
            operation(
                    Method.GET,
                    "/acp/node/relationship",
                    "nac_relationship_list",
                    "List the owner, administrators and connectors of the node")
                .answers(Actors.class),
            logins,
            (call, store, transaction) -> actors(new Holdings(store, transaction))));
    all.add(
        new LoginRoute(
            operation(
                    Method.PUT, "/acp/node/owner", "nac_owner_set", "Replace the owner of the node")
                .jsonBody(Owner.class)
                .answers(OwnerChange.class),
            logins,
            (call, store, transaction) -> replaceOwner(call, new Holdings(store, transaction))));
    return all;
  }

  private static Response replaceOwner(HttpCall call, Holdings holdings) {
    String owner = call.bodyJson(Owner.class).owner();
    if (!owner.matches("did:key:z[1-9A-HJ-NP-Za-km-z]{46,100}")) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the owner must be the DID of an identity, which `defradb identity new` prints");
    }
    NodeAccess node = holdings.transaction().nodeAccess();
    String former = Objects.requireNonNullElse(node.owner(), "");
    node.replaceOwner(call.principal(), owner);
    holdings.endOnNode(former);
    Optional<String> warning = new KeyRecipients(holdings.transaction().local()).warning(former);
    return Response.json(new OwnerChange(owner, former, warning.orElse(null)));
  }

  private static Response actors(Holdings holdings) {
    Map<String, List<String>> actors = holdings.nodeActors();
    return Response.json(
        new Actors(
            actors.getOrDefault("owner", List.of()),
            actors.getOrDefault("admin", List.of()),
            actors.getOrDefault("connector", List.of())));
  }
}
