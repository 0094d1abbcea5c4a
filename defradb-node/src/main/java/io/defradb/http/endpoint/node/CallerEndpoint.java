package io.defradb.http.endpoint.node;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.defradb.acp.Principal;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoint {@code GET /api/v0/node/caller}, which returns the caller's own principal and
 * the collections that its roles allow. A page cannot know them: the browser may have sent a
 * certificate or a password by itself.
 */
record CallerEndpoint() implements Endpoint {
  private record Caller(
      String principal,
      String login,
      @JsonProperty("isNode") boolean isNode,
      @Nullable Long validForMillis,
      List<String> read,
      List<String> write) {}

  @Override
  public Operation operation() {
    return Operation.open(
            Method.GET, "/node/caller", "node_caller", "acp", "Get the caller's login and rights")
        .answers(Caller.class);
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
    Duration validFor = call.tokenValidFor();
    return Response.json(
        new Caller(
            caller.did(),
            call.login(),
            caller.isTrusted(),
            validFor == null ? null : validFor.toMillis(),
            names.stream().filter(caller.rights()::mayRead).toList(),
            names.stream().filter(caller.rights()::mayWrite).toList()));
  }
}
