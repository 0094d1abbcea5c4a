package io.defradb.http.endpoint.login;

import static io.defradb.http.endpoint.login.LoginRoute.TEXTS;
import static io.defradb.http.endpoint.login.LoginRoute.object;
import static io.defradb.http.endpoint.login.LoginRoute.operation;
import static io.defradb.http.endpoint.login.LoginRoute.writeNames;

import io.defradb.acp.NodeAccess;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.login.Holdings;
import io.defradb.http.login.KeyRecipients;
import io.defradb.http.login.Logins;
import io.defradb.json.JsonShape;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Lists the HTTP endpoints for API keys, roles, the list of administrators and the owner. */
public final class LoginEndpoints {
  private static final JsonShape OWNER = JsonShape.of("owner").text("owner");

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
                .answers(object("owner", TEXTS, "admin", TEXTS, "connector", TEXTS)),
            logins,
            (call, store, transaction) -> actors(new Holdings(store, transaction))));
    all.add(
        new LoginRoute(
            operation(
                    Method.PUT, "/acp/node/owner", "nac_owner_set", "Replace the owner of the node")
                .jsonBody(OWNER)
                .answers(object("owner", LoginRoute.TEXT, "formerOwner", LoginRoute.TEXT)),
            logins,
            (call, store, transaction) -> replaceOwner(call, new Holdings(store, transaction))));
    return all;
  }

  private static JsonWriter replaceOwner(HttpCall call, Holdings holdings) {
    String owner = call.bodyJson(OWNER).text("owner");
    if (!owner.matches("did:key:z[1-9A-HJ-NP-Za-km-z]{46,100}")) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the owner must be the DID of an identity, which `defradb identity new` prints");
    }
    NodeAccess node = holdings.transaction().nodeAccess();
    String former = Objects.requireNonNullElse(node.owner(), "");
    node.replaceOwner(call.principal(), owner);
    holdings.endOnNode(former);
    JsonWriter json = new JsonWriter().beginObject();
    json.name("owner").string(owner).name("formerOwner").string(former);
    new KeyRecipients(holdings.transaction().local())
        .warning(former)
        .ifPresent(text -> json.name("warning").string(text));
    return json.endObject();
  }

  private static JsonWriter actors(Holdings holdings) {
    Map<String, List<String>> actors = holdings.nodeActors();
    var json = new JsonWriter().beginObject();
    for (String relation : List.of("owner", "admin", "connector")) {
      writeNames(json, relation, actors.getOrDefault(relation, List.of()));
    }
    return json.endObject();
  }
}
