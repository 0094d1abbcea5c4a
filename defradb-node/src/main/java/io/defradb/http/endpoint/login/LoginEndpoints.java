package io.defradb.http.endpoint.login;

import static io.defradb.http.endpoint.login.LoginRoute.TEXTS;
import static io.defradb.http.endpoint.login.LoginRoute.object;
import static io.defradb.http.endpoint.login.LoginRoute.operation;
import static io.defradb.http.endpoint.login.LoginRoute.writeNames;

import io.defradb.db.LocalState;
import io.defradb.db.Transaction;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.Method;
import io.defradb.http.login.Logins;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Lists the HTTP endpoints for API keys, roles and the list of administrators. */
public final class LoginEndpoints {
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
            (call, store, transaction) -> actors(transaction)));
    return all;
  }

  private static JsonWriter actors(Transaction transaction) {
    Map<String, List<String>> actors =
        transaction
            .nodeAccess()
            .actors(
                prefix ->
                    transaction.local().list(LocalState.Space.ACCESS, prefix).stream()
                        .map(LocalState.Entry::key)
                        .toList());
    var json = new JsonWriter().beginObject();
    for (String relation : List.of("owner", "admin", "connector")) {
      writeNames(json, relation, actors.getOrDefault(relation, List.of()));
    }
    return json.endObject();
  }
}
