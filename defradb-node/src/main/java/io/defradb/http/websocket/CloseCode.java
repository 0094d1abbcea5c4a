package io.defradb.http.websocket;

/** The codes with which the server closes a WebSocket. */
enum CloseCode {
  NORMAL(1000),
  GOING_AWAY(1001),
  PROTOCOL_ERROR(1002),
  /** Clients do not connect again after this code. */
  POLICY_VIOLATION(1008),
  TOO_LARGE(1009),
  TRY_AGAIN_LATER(1013),
  BAD_REQUEST(4400),
  UNAUTHORIZED(4401),
  /** Clients connect again after this code, with their current credentials. */
  FORBIDDEN(4403),
  INITIALISATION_TIMEOUT(4408),
  SUBSCRIBER_EXISTS(4409),
  TOO_MANY_INITIALISATIONS(4429),
  INTERNAL_ERROR(4500);

  final int number;

  CloseCode(int number) {
    this.number = number;
  }
}
