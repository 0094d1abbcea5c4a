package io.defradb.replication.protocol.rpc;

import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/** Thrown when a peer responds to a gRPC call with an error status. */
public final class RpcException extends DefraException {
  private static final long serialVersionUID = 1L;

  private static final int UNIMPLEMENTED = 12;

  private final int status;

  RpcException(int status, String message) {
    super(ErrorCode.PEER_FAULT, "rpc error: " + message, "Status", status);
    this.status = status;
  }

  /** Returns the gRPC status: 2 = the handler failed, 12 = unknown method. */
  public int status() {
    return status;
  }

  /** Returns whether a stage failed because the peer does not serve the method. */
  public static boolean isUnknownMethod(Throwable failure) {
    return Causes.of(failure) instanceof RpcException rejected && rejected.status == UNIMPLEMENTED;
  }
}
