package io.defradb.http;

import io.defradb.acp.NodeAccess;

/**
 * Guards the operations that must not be open by default. Node access control applies whatever its
 * scope is. While it is not enabled, only programs on the node's machine and the administrator's
 * key are allowed.
 */
public final class LocalAdministration {
  /** The name of the API keys that administer a node without an owner. */
  public static final String KEY_NAME = "admin";

  public static final String KEY_PRINCIPAL = "did:apikey:" + KEY_NAME;

  private LocalAdministration() {}

  /**
   * Returns whether the caller is an administrator or a local program. Throws FORBIDDEN if node
   * access control denies the permission.
   */
  public static boolean isAllowed(HttpCall call, NodeAccess.Permission permission) {
    boolean isAdministrator =
        call.transactSeparately(
            true,
            transaction -> {
              NodeAccess access = transaction.nodeAccess();
              access.require(call.principal(), permission);
              return access.status() == NodeAccess.Status.ENABLED
                  || (access.status() == NodeAccess.Status.NOT_CONFIGURED
                      && call.principal().did().equals(KEY_PRINCIPAL));
            });
    // A web page acts for a caller that may be anywhere.
    return isAdministrator || (call.isLocal() && call.header("Origin") == null);
  }
}
