package io.defradb.mqtt.mapping;

import io.defradb.db.log.ByteSink;
import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.util.UUID;

/**
 * A received message.
 *
 * @param time when the node has received it; no two messages of a process have the same time
 */
public record Message(String topic, Bytes payload, Instant time) {
  /**
   * Returns the value of a generated key. It is derived from the message, so that a repeated write,
   * also by a restored node, adds no document.
   *
   * @param rule the number of earlier rules that write the message to the same collection
   * @param item the position of the reading in an array
   */
  UUID id(int rule, int item) {
    var name = new ByteSink().text(time.toString()).text(topic).prefixed(payload);
    return UUID.nameUUIDFromBytes(
        (rule == 0 && item == 0 ? name : name.varint(rule).varint(item)).toBytes());
  }
}
