package io.defradb.mqtt;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.ByteSink;
import io.defradb.document.Value;
import io.defradb.mqtt.mapping.Reading;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Records when the messages that have set the fields of a state were received, while any message is
 * kept. A retry of an older message then replaces no newer value. It is part of a transaction, and
 * its format is in {@code docs/formats/mqtt.md}.
 */
record FieldTimes(LocalState local) {
  /** The epoch microseconds of each field, by a hash of the collection and the key. */
  private static final LocalTable<Bytes, Map<String, Long>> STATES =
      LocalTable.of(RecordKind.MQTT_FIELD_TIMES, Codec.BYTES, Codec.TEXT.mapTo(Codec.VARINT));

  private static final LocalValue<Long> SINCE =
      LocalValue.of(RecordKind.MQTT_TOTALS, 'k', Codec.VARINT);
  private static final int CLEARED_AT_ONCE = 1_000;

  /** Begins to record, for a message that is kept now. */
  void begin(Instant received) {
    if (!SINCE.exists(local)) {
      SINCE.set(local, micros(received));
    }
  }

  /** Returns whether all writes since a message are recorded, which an older store may not have. */
  boolean covers(Instant received) {
    return SINCE.get(local).filter(since -> since <= micros(received)).isPresent();
  }

  /** Returns the values of a reading without those that a later message has set. */
  Map<String, Value> withoutNewer(Reading.Values reading, Instant received) {
    Map<String, Value> values = new LinkedHashMap<>(reading.values());
    Map<String, Long> times = read(reading);
    values.keySet().removeIf(field -> times.getOrDefault(field, 0L) > micros(received));
    return values;
  }

  void note(Reading.Values reading, Set<String> fields, Instant received) {
    if (SINCE.exists(local)) {
      Map<String, Long> times = read(reading);
      fields.forEach(field -> times.put(field, micros(received)));
      STATES.put(local, key(reading), times);
    }
  }

  /** Stops recording, and deletes some records. It writes nothing if there are none. */
  void clear() {
    if (SINCE.exists(local)) {
      SINCE.delete(local);
    }
    STATES.deleteFirst(local, CLEARED_AT_ONCE);
  }

  private Map<String, Long> read(Reading.Values reading) {
    return new TreeMap<>(STATES.get(local, key(reading)).orElse(Map.of()));
  }

  private static Bytes key(Reading.Values reading) {
    var name =
        new ByteSink().text(reading.rule().collection()).prefixed(Reading.json(reading.key()));
    return Bytes.wrap(Sha256.hash(name.toBytes())).slice(1, 16);
  }

  private static long micros(Instant time) {
    return ChronoUnit.MICROS.between(Instant.EPOCH, time);
  }
}
