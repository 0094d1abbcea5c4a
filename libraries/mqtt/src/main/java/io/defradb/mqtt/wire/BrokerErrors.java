package io.defradb.mqtt.wire;

/** Explains the reason codes of MQTT. */
final class BrokerErrors {
  static final String OTHER_VERSION =
      "it does not support this version of MQTT: set version to 3.1.1 or 5";

  private BrokerErrors() {}

  /** Describes the code of a rejected connection, or of a disconnection. */
  static String of(int code) {
    return switch (code) {
      case 0x01, 0x84 -> OTHER_VERSION;
      case 0x02, 0x85 -> "it rejects the client ID: set clientId";
      case 0x04, 0x05, 0x86, 0x87 ->
          "it does not authorize this node: check --mqtt-username, DEFRA_MQTT_PASSWORD and --mqtt-cert-file";
      case 0x03, 0x88, 0x89, 0x8b -> "it is busy or shutting down";
      case 0x8e ->
          "another client has connected with the same client ID, and takes this node's messages";
      default -> "it has sent the reason code 0x" + Integer.toHexString(code);
    };
  }
}
