package io.defradb.mqtt;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.fleet.mqtt.TopicFilter;
import java.nio.charset.StandardCharsets;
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

  private static final byte[] EMPTY_START = {'n'};

  /** The prefixes of the keys of {@link Deliveries}. */
  private static final byte[][] DELIVERIES = {Deliveries.SEQUENCE, {Deliveries.HELD}};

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

  /** Notes that another node, or this node before a restore, may have stored what is in flight. */
  void adopt() {
    local.put(Space.MQTT, Deliveries.ADOPTED, new byte[0]);
  }

  /** Notes that the broker had no session at this node's first connection. */
  void noteEmptyStart() {
    local.put(Space.MQTT, EMPTY_START, new byte[0]);
  }

  boolean hadEmptyStart() {
    return local.get(Space.MQTT, EMPTY_START) != null;
  }

  void forgetEmptyStart() {
    local.delete(Space.MQTT, EMPTY_START);
  }

  boolean hasHadMessage(TopicFilter filter) {
    return local.get(Space.MQTT, messageKey(filter)) != null;
  }

  void noteMessage(TopicFilter filter) {
    local.put(Space.MQTT, messageKey(filter), new byte[0]);
  }

  private static byte[] messageKey(TopicFilter filter) {
    return new ByteSink().octet('m').text(filter.subscription()).toBytes();
  }

  void forgetMessages() {
    for (byte[] prefix : DELIVERIES) {
      local.list(Space.MQTT, prefix).forEach(it -> local.delete(Space.MQTT, it.key()));
    }
  }
}
