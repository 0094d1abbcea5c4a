package io.defradb.http.endpoint.acp;

import io.defradb.acp.NodeAccess;
import io.defradb.acp.Principal;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import java.util.function.BiConsumer;

/**
 * The HTTP endpoints {@code POST /api/v0/acp/node/disable} and {@code re-enable}, which suspend and
 * resume access control for the node's administrative operations.
 */
record NodeAccessSwitchEndpoint(Operation operation, BiConsumer<NodeAccess, Principal> change)
    implements Endpoint {
  @Override
  public Response handle(HttpCall call) {
    return call.transact(
        false,
        transaction -> {
          change.accept(transaction.nodeAccess(), call.principal());
          call.syncAtCommit(transaction);
          return Response.empty();
        });
  }
}
