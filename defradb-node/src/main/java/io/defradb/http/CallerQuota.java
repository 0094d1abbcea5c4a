package io.defradb.http;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/**
 * Decides whether a caller may take more of a resource that all callers share. Above the limit for
 * everybody, an eighth of it is reserved for callers with an identity. Anybody can create an
 * identity, so a further eighth is reserved for the node's administrators.
 */
public record CallerQuota(Principal principal, Administration administration) {
  private static final int RESERVE_DIVISOR = 8;

  /**
   * Throws BUSY unless the caller may take one more unit.
   *
   * @param resource the name of the units, in the plural
   */
  public void require(String resource, int used, int max) {
    if (!allows(used, max)) {
      throw new DefraException(ErrorCode.BUSY, "too many open " + resource, "Max", max);
    }
  }

  /**
   * Returns whether the caller may take one more unit.
   *
   * @param used the units that all callers hold
   * @param max the limit for anonymous callers
   */
  public boolean allows(int used, int max) {
    int reserve = max / RESERVE_DIVISOR;
    return used < max
        || !principal.isAnonymous()
            && (used < max + reserve || used < max + 2 * reserve && isAdministrator());
  }

  private boolean isAdministrator() {
    try {
      administration.require(principal, Permission.SCHEMA_CHANGE);
      return true;
    } catch (DefraException forbidden) {
      return false;
    }
  }
}
