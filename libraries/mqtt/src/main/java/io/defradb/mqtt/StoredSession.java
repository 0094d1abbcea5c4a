package io.defradb.mqtt;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.mqtt.wire.Packet;
import io.defradb.multiformats.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * This node's half of its session at the broker, as part of a transaction. The format is in {@code
 * docs/formats/mqtt.md}.
 */
record StoredSession(LocalState local) {
  private static final byte[] CLIENT_ID = {'c'};
  private static final byte[] SESSION = {'s'};
  private static final byte UNRELEASED = 'u';
  private static final int DIGEST_BYTES = 8;

  /**
   * A session that a broker has confirmed.
   *
   * @param filters the QoS that was requested for each filter; 0 if the broker has not granted it
   */
  record State(String broker, String clientId, Map<String, Integer> filters) {}

  /** Returns the ID for a source that has none. It has the length that all brokers accept. */
  String clientId() {
    byte[] stored = local.get(Space.MQTT, CLIENT_ID);
    if (stored == null) {
      stored =
          ("defradb" + UUID.randomUUID().toString().substring(19).replace("-", ""))
              .getBytes(StandardCharsets.US_ASCII);
      local.put(Space.MQTT, CLIENT_ID, stored);
    }
    return new String(stored, StandardCharsets.US_ASCII);
  }

  @Nullable State state() {
    byte[] stored = local.get(Space.MQTT, SESSION);
    if (stored == null) {
      return null;
    }
    var in = new ByteSource(stored);
    var state = new State(in.text(), in.text(), new TreeMap<>());
    for (int i = in.count(); i > 0; i--) {
      state.filters.put(in.text(), in.small());
    }
    return state;
  }

  void put(State state) {
    var out = new ByteSink().text(state.broker).text(state.clientId).varint(state.filters.size());
    state.filters.forEach((filter, qos) -> out.text(filter).varint(qos));
    local.put(Space.MQTT, SESSION, out.toBytes());
  }

  /** Notes that a message with QoS 2 is stored. */
  void hold(Packet.Publish message) {
    local.put(Space.MQTT, key(message.id()), digest(message));
  }

  /**
   * Returns whether a message with QoS 2 is stored already. The ID alone would not prove that,
   * because a broker that has lost its newest state uses IDs again.
   */
  boolean holds(Packet.Publish message) {
    return message.isResent()
        && Arrays.equals(local.get(Space.MQTT, key(message.id())), digest(message));
  }

  void release(int id) {
    local.delete(Space.MQTT, key(id));
  }

  void releaseAll() {
    local
        .list(Space.MQTT, new byte[] {UNRELEASED})
        .forEach(it -> local.delete(Space.MQTT, it.key()));
  }

  private static byte[] key(int id) {
    return new byte[] {UNRELEASED, (byte) (id >> Byte.SIZE), (byte) id};
  }

  private static byte[] digest(Packet.Publish message) {
    return Arrays.copyOf(
        Sha256.hash(new ByteSink().text(message.topic()).prefixed(message.payload()).toBytes()),
        DIGEST_BYTES);
  }
}
