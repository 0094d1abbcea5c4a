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
import java.util.Objects;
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
  private static final byte HELD = 'u';
  private static final int DIGEST_BYTES = 8;
  private static final int IDS = 65_535;

  /**
   * The last new packet ID, and the number of rising IDs that must still follow before the broker
   * counts as using each ID only once per cycle.
   */
  private static final byte[] SEQUENCE = {'l'};

  private static final byte[] FIRST_SEQUENCE = {0, 8};
  private static final int DOUBT_AFTER_REUSE = 2_048;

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

  /** What the session knows of a message with QoS 2. */
  enum Delivery {
    NEW,
    STORED,
    /** An equal message has had its ID, and the broker may have used the ID again since. */
    DOUBTFUL
  }

  /**
   * Judges a message with QoS 2, and notes it as stored. The ID alone would prove nothing, because
   * a broker that has lost its newest state uses IDs again. A released ID stays known, because
   * Mosquitto sends released messages again after its restart.
   */
  Delivery hold(Packet.Publish message) {
    byte[] digest = digest(message);
    byte[] known = local.get(Space.MQTT, key(message.id()));
    boolean isKnown =
        message.isResent()
            && known != null
            && Arrays.equals(known, 0, DIGEST_BYTES, digest, 0, DIGEST_BYTES);
    if (known != null && isKnown && known.length == DIGEST_BYTES) {
      return Delivery.STORED;
    }
    var sequence =
        new ByteSource(Objects.requireNonNullElse(local.get(Space.MQTT, SEQUENCE), FIRST_SEQUENCE));
    int lastId = sequence.small();
    int doubt = sequence.small();
    boolean isBehind = Math.floorMod(lastId - message.id(), IDS) < IDS / 2;
    local.put(Space.MQTT, key(message.id()), digest);
    if (isKnown && isBehind) {
      return doubt == 0 ? Delivery.STORED : Delivery.DOUBTFUL;
    }
    int nextDoubt = isBehind && lastId > 0 ? DOUBT_AFTER_REUSE : Math.max(0, doubt - 1);
    local.put(
        Space.MQTT, SEQUENCE, new ByteSink().varint(message.id()).varint(nextDoubt).toBytes());
    return Delivery.NEW;
  }

  void release(int id) {
    byte[] known = local.get(Space.MQTT, key(id));
    if (known != null) {
      local.put(Space.MQTT, key(id), Arrays.copyOf(known, DIGEST_BYTES + 1));
    }
  }

  void forgetMessages() {
    local.delete(Space.MQTT, SEQUENCE);
    local.list(Space.MQTT, new byte[] {HELD}).forEach(it -> local.delete(Space.MQTT, it.key()));
  }

  private static byte[] key(int id) {
    return new byte[] {HELD, (byte) (id >> Byte.SIZE), (byte) id};
  }

  private static byte[] digest(Packet.Publish message) {
    return Arrays.copyOf(
        Sha256.hash(new ByteSink().text(message.topic()).prefixed(message.payload()).toBytes()),
        DIGEST_BYTES);
  }
}
