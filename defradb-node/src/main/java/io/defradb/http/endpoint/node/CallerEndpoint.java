package io.defradb.http.endpoint.node;

import io.defradb.acp.Principal;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * The HTTP endpoint {@code GET /api/v0/node/caller}, which returns the caller's own principal and
 * the collections that its roles allow. A page cannot know them: the browser may have sent a
 * certificate or a password by itself.
 */
record CallerEndpoint() implements Endpoint {
  private static final String ANSWER_SCHEMA =
      """
      {"type":"object","properties":{"principal":{"type":"string"},"login":{"type":"string"},
      "isNode":{"type":"boolean"},"validForMillis":{"type":"integer"},
      "read":{"type":"array","items":{"type":"string"}},
      "write":{"type":"array","items":{"type":"string"}}}}\
      """;

  @Override
  public Operation operation() {
    return Operation.open(
            Method.GET, "/node/caller", "node_caller", "acp", "Get the caller's login and rights")
        .answers(ANSWER_SCHEMA);
  }

  @Override
  public Response handle(HttpCall call) {
    Principal caller = call.principal();
    List<String> names =
        call.transact(
            true,
            transaction ->
                transaction.catalog().active().stream()
                    .map(CollectionVersion::name)
                    .sorted()
                    .toList());
    var json = new JsonWriter().beginObject().name("principal").string(caller.did());
    json.name("login").string(call.login()).name("isNode").bool(caller.isTrusted());
    Duration validFor = call.tokenValidFor();
    if (validFor != null) {
      json.name("validForMillis").number(validFor.toMillis());
    }
    write(json.name("read"), names, caller.rights()::mayRead);
    write(json.name("write"), names, caller.rights()::mayWrite);
    return Response.json(json.endObject());
  }

  private static void write(JsonWriter json, List<String> names, Predicate<String> isAllowed) {
    json.beginArray();
    names.stream().filter(isAllowed).forEach(json::string);
    json.endArray();
  }
}
