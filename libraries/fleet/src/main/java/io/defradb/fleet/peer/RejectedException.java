package io.defradb.fleet.peer;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/** Thrown when a peer has rejected this node's certificate or token. */
public final class RejectedException extends DefraException {
  private static final long serialVersionUID = 1L;

  private final String reason;

  RejectedException(String reason) {
    super(ErrorCode.FORBIDDEN, "the fleet rejects this node: " + reason);
    this.reason = reason;
  }

  /** Returns whether the peer holds a revocation of this node. */
  public boolean isRevocation() {
    return reason.equals(Membership.REVOKED);
  }
}
