package io.defradb.http.endpoint.node;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.Fleet;
import io.defradb.fleet.mqtt.MqttIntake;
import io.defradb.http.endpoint.store.StoreControl;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.AdmittedPeers;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The interface through which HTTP endpoints read the running node's identity and metrics, and make
 * it purge or dump its data. Safe for use by many threads.
 */
public interface NodeControl {
  /** The node's public key in hex, and its DID. */
  record PublicIdentity(String publicKeyHex, String did) {}

  /** Returns the node's identity; empty without a keyring. */
  Optional<PublicIdentity> identity();

  /** Returns whether {@link #purge} is allowed. */
  boolean isDevelopment();

  /** Deletes all data and restarts the node in place; returns when the empty node responds. */
  void purge();

  /** Logs the content of the store, for debugging. */
  void dump();

  /** Returns STORAGE_FULL, STORAGE_FAILED or CORRUPT if the store does not work fully. */
  Optional<ErrorCode> storeFailure();

  /** Returns false while the audit log cannot be written, so that all requests are rejected. */
  boolean isAuditWritable();

  /** Returns the operations of the node's fleet. */
  Fleet fleet();

  /** Returns the admitted peers. Throws UNSUPPORTED without a network. */
  default AdmittedPeers admittedPeers() {
    throw new DefraException(ErrorCode.UNSUPPORTED, "p2p network is disabled");
  }

  /** Returns the subscriber to an MQTT broker; empty if the node can have no broker. */
  default Optional<MqttIntake> mqtt() {
    return Optional.empty();
  }

  /** Returns some rejected MQTT messages of each member of a hub's fleet, by its name. */
  default Map<String, List<MqttIntake.Rejection>> mqttSamples() {
    return Map.of();
  }

  /**
   * Returns what rules would make of an MQTT message, and stores nothing.
   *
   * @param yaml a file of rules or a fleet's file; empty = this node's rules
   * @param labels fill the placeholders of a fleet's file
   */
  default List<MqttIntake.Preview> tryMqtt(
      String yaml, Map<String, String> labels, String topic, Bytes payload) {
    return List.of();
  }

  /** Returns the maintenance of the node's store. */
  StoreControl store();

  /** Returns the metrics page in the Prometheus text format. */
  String metrics();
}
