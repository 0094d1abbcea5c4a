package io.defradb.http.endpoint.fleet;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.Fleet;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.LocalAdministration;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import java.util.Objects;

/**
 * An HTTP endpoint below {@code /api/v0/fleet}. An invitation or the key opens the whole fleet, so
 * the checks are stricter than for other routes. Node access control applies whatever its scope is.
 * While it is not enabled, only programs on the node's machine may change the fleet.
 */
record FleetEndpoint(FleetRoute route, Fleet fleet) implements Endpoint {
  @Override
  public Operation operation() {
    return route.operation();
  }

  @Override
  public Response handle(HttpCall call) {
    Permission permission = Objects.requireNonNull(operation().permission());
    if (!LocalAdministration.isAllowed(call, permission) && permission != Permission.PEER_READ) {
      throw new DefraException(
          ErrorCode.FORBIDDEN,
          "without node access control, only programs on the hub's machine may change the fleet:"
              + " run the command there, or start the hub with --node-acp-enable true --identity"
              + " FILE");
    }
    call.requireNoTransaction();
    return route.handler().handle(fleet, call);
  }
}
