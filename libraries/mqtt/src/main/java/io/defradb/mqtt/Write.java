package io.defradb.mqtt;

import io.defradb.fleet.mqtt.MqttIntake.Rejection;
import io.defradb.mqtt.mapping.Message;
import io.defradb.mqtt.wire.Packet;

/** One step of a {@link MessageWriter}. */
sealed interface Write {
  /** Stores a message of the broker. */
  record Received(Packet.Publish packet, Message message) implements Write {}

  /** Forgets the ID of a message with QoS 2. */
  record Released(int id) implements Write {}

  /**
   * Stores a kept message.
   *
   * @param isRequested whether a user has asked for it, who has thereby decided about repetitions
   */
  record Retried(KeptMessages.Kind kind, Rejection kept, boolean isRequested) implements Write {}
}
