package io.defradb.libp2p.protocol.relay;

import java.util.Arrays;

/**
 * The status codes in responses of libp2p circuit relay v2, for requests to a relay and for a
 * relay's requests to a peer.
 */
enum RelayStatus {
  /** Missing, or unknown to this host. */
  UNKNOWN(0),
  OK(100),
  RESERVATION_REFUSED(200),
  RESOURCE_LIMIT_EXCEEDED(201),
  PERMISSION_DENIED(202),
  CONNECTION_FAILED(203),
  NO_RESERVATION(204),
  MALFORMED_MESSAGE(400),
  UNEXPECTED_MESSAGE(401);

  private final int code;

  RelayStatus(int code) {
    this.code = code;
  }

  int code() {
    return code;
  }

  static RelayStatus of(long code) {
    return Arrays.stream(values())
        .filter(status -> status.code == code)
        .findFirst()
        .orElse(UNKNOWN);
  }
}
