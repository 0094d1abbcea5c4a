package io.defradb.http;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.acp.Principal;

/**
 * Checks that the caller of an administrative HTTP endpoint, one that changes the node or shows its
 * configuration, has the required permission.
 */
@FunctionalInterface
public interface Administration {
  /**
   * Throws unless the principal has the permission.
   *
   * @throws io.defradb.error.DefraException FORBIDDEN
   */
  void require(Principal principal, Permission permission);
}
