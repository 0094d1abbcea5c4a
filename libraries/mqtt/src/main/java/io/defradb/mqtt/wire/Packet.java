package io.defradb.mqtt.wire;

import io.defradb.multiformats.Bytes;
import java.util.List;

/** A packet of the broker that the subscriber must act on. */
public sealed interface Packet {
  /**
   * A message.
   *
   * @param id identifies the message until its acknowledgement is complete; unused with QoS 0
   * @param isResent whether the broker may have sent the message before
   * @param isRetained whether a new subscription has caused the message
   * @param payload only its beginning if {@code size} is greater
   */
  record Publish(
      String topic, int qos, int id, boolean isResent, boolean isRetained, Bytes payload, int size)
      implements Packet {}

  /** The broker's promise not to send a message with QoS 2 again. */
  record Release(int id) implements Packet {}

  /** The response to a subscription: the granted QoS of each filter, or an error from 128 on. */
  record Subscribed(List<Integer> codes) implements Packet {}

  /** The response to the end of subscriptions. */
  record Unsubscribed() implements Packet {}
}
