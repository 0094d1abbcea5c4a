package io.defradb.libp2p.portmap;

import java.io.IOException;

/** Signals that a router responded to a port mapping request with an error code. */
final class RouterRefusedException extends IOException {
  private static final long serialVersionUID = 1L;

  private final int code;

  RouterRefusedException(String protocol, int code) {
    super("the router refused with " + protocol + " error " + code);
    this.code = code;
  }

  int code() {
    return code;
  }
}
