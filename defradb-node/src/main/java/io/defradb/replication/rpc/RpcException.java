package io.defradb.replication.rpc;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/** Thrown when a peer responds to a gRPC call with an error status. */
public final class RpcException extends DefraException {
  private static final long serialVersionUID = 1L;

  private final int status;

  RpcException(int status, String message) {
    super(ErrorCode.PEER_FAULT, "rpc error: " + message, "Status", status);
    this.status = status;
  }

  /** Returns the gRPC status: 2 = the handler failed, 12 = unknown method. */
  public int status() {
    return status;
  }
}
