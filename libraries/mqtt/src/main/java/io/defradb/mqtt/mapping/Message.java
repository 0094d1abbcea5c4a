package io.defradb.mqtt.mapping;

import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.util.UUID;

/**
 * A received message.
 *
 * @param time when the node has received it; no two messages of a process have the same time
 * @param id the value of a generated key. It is chosen once, so a repeated write adds no document
 */
public record Message(String topic, Bytes payload, Instant time, UUID id) {}
