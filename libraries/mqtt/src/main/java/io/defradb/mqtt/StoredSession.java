package io.defradb.mqtt;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.restore.BrokerSession;
import io.defradb.db.restore.BrokerSession.State;
import io.defradb.fleet.mqtt.TopicFilter;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * This node's half of its session at the broker, as part of a transaction. The format is in {@code
 * docs/formats/mqtt.md}.
 */
record StoredSession(LocalState local) {
  private static final LocalValue<Boolean> EMPTY_START =
      LocalValue.of(RecordKind.MQTT_SESSION, 'n', Codec.EMPTY);

  /** The filters that have had a message. */
  private static final LocalTable<String, Boolean> USED_FILTERS =
      LocalTable.of(RecordKind.MQTT_FILTER, Codec.TEXT, Codec.EMPTY);

  /** Returns the ID for a source that has none. It has the length that all brokers accept. */
  String clientId() {
    if (!BrokerSession.CLIENT_ID.exists(local)) {
      BrokerSession.CLIENT_ID.set(
          local, "defradb" + UUID.randomUUID().toString().substring(19).replace("-", ""));
    }
    return BrokerSession.CLIENT_ID.get(local).orElseThrow();
  }

  @Nullable State state() {
    return BrokerSession.STATE.get(local).orElse(null);
  }

  void put(State state) {
    BrokerSession.STATE.set(local, state);
  }

  /** Notes that another node, or this node before a restore, may have stored what is in flight. */
  void adopt() {
    BrokerSession.ADOPTED.set(local, true);
  }

  /** Notes that the broker had no session at this node's first connection. */
  void noteEmptyStart() {
    EMPTY_START.set(local, true);
  }

  boolean hadEmptyStart() {
    return EMPTY_START.exists(local);
  }

  void forgetEmptyStart() {
    EMPTY_START.delete(local);
  }

  boolean hasHadMessage(TopicFilter filter) {
    return USED_FILTERS.contains(local, filter.subscription());
  }

  void noteMessage(TopicFilter filter) {
    USED_FILTERS.put(local, filter.subscription(), true);
  }

  void forgetMessages() {
    Deliveries.forget(local);
  }
}
