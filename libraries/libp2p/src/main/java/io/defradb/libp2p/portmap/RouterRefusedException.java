package io.defradb.libp2p.portmap;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/** Signals that a router responded to a port mapping request with an error code. */
final class RouterRefusedException extends DefraException {
  private static final long serialVersionUID = 1L;

  private final int routerCode;

  RouterRefusedException(String protocol, int routerCode) {
    super(
        ErrorCode.PEER_FAULT,
        "the router rejected the request",
        "Protocol",
        protocol,
        "Code",
        routerCode);
    this.routerCode = routerCode;
  }

  /** Returns the error number of UPnP or NAT-PMP. */
  int routerCode() {
    return routerCode;
  }
}
