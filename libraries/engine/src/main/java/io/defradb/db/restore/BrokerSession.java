package io.defradb.db.restore;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import java.util.Map;
import java.util.TreeMap;

/**
 * The records of a node's session at an MQTT broker that a restore changes. The module that uses
 * them is optional.
 */
public final class BrokerSession {
  /** The client ID for a source that has none. */
  public static final LocalValue<String> CLIENT_ID =
      LocalValue.of(RecordKind.MQTT_SESSION, 'c', Codec.UTF8);

  /** The session that the broker has confirmed. */
  public static final LocalValue<State> STATE =
      LocalValue.of(RecordKind.MQTT_SESSION, 's', new Codec<>(State::write, State::read));

  /** Says that another node, or this node before a restore, may have stored what is in flight. */
  public static final LocalValue<Boolean> ADOPTED =
      LocalValue.of(RecordKind.MQTT_SESSION, 'a', Codec.EMPTY);

  private BrokerSession() {}

  /**
   * A session that a broker has confirmed.
   *
   * @param filters the QoS that was requested for each filter; 0 if the broker has not granted it
   */
  public record State(String broker, String clientId, Map<String, Integer> filters) {
    private void write(ByteSink out) {
      out.text(broker).text(clientId).varint(filters.size());
      filters.forEach((filter, qos) -> out.text(filter).varint(qos));
    }

    private static State read(ByteSource in) {
      var state = new State(in.text(), in.text(), new TreeMap<>());
      for (int i = in.count(); i > 0; i--) {
        state.filters.put(in.text(), in.small());
      }
      return state;
    }
  }
}
