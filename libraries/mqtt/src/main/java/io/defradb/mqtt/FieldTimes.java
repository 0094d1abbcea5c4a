package io.defradb.mqtt;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.Value;
import io.defradb.mqtt.mapping.Reading;
import io.defradb.multiformats.Sha256;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Records when the messages that have set the fields of a state were received, while any message is
 * kept. A retry of an older message then replaces no newer value. It is part of a transaction, and
 * its format is in {@code docs/formats/mqtt.md}.
 */
record FieldTimes(LocalState local) {
  private static final byte[] STATES = {'w'};
  private static final byte[] SINCE = {'k'};
  private static final int CLEARED_AT_ONCE = 1_000;

  /** Begins to record, for a message that is kept now. */
  void begin(Instant received) {
    if (local.get(Space.MQTT, SINCE) == null) {
      local.put(Space.MQTT, SINCE, new ByteSink().varint(micros(received)).toBytes());
    }
  }

  /**
   * Returns whether all writes since a message are recorded, which an older release has not done.
   */
  boolean covers(Instant received) {
    byte[] since = local.get(Space.MQTT, SINCE);
    return since != null && new ByteSource(since).varint() <= micros(received);
  }

  /** Returns the values of a reading without those that a later message has set. */
  Map<String, Value> withoutNewer(Reading.Values reading, Instant received) {
    Map<String, Value> values = new LinkedHashMap<>(reading.values());
    Map<String, Long> times = read(reading);
    values.keySet().removeIf(field -> times.getOrDefault(field, 0L) > micros(received));
    return values;
  }

  void note(Reading.Values reading, Set<String> fields, Instant received) {
    if (local.get(Space.MQTT, SINCE) != null) {
      Map<String, Long> times = read(reading);
      fields.forEach(field -> times.put(field, micros(received)));
      var out = new ByteSink();
      times.forEach((field, time) -> out.text(field).varint(time));
      local.put(Space.MQTT, key(reading), out.toBytes());
    }
  }

  /** Stops recording, and deletes some records. It writes nothing if there are none. */
  void clear() {
    Stream.of(SINCE, STATES)
        .flatMap(prefix -> local.list(Space.MQTT, prefix, CLEARED_AT_ONCE).stream())
        .forEach(entry -> local.delete(Space.MQTT, entry.key()));
  }

  private Map<String, Long> read(Reading.Values reading) {
    Map<String, Long> times = new TreeMap<>();
    byte[] stored = local.get(Space.MQTT, key(reading));
    for (var in = new ByteSource(stored == null ? new byte[0] : stored); !in.isAtEnd(); ) {
      times.put(in.text(), in.varint());
    }
    return times;
  }

  private static byte[] key(Reading.Values reading) {
    byte[] key =
        Arrays.copyOf(
            Sha256.hash(
                new ByteSink()
                    .text(reading.rule().collection())
                    .prefixed(Reading.json(reading.key()))
                    .toBytes()),
            16);
    key[0] = STATES[0];
    return key;
  }

  private static long micros(Instant time) {
    return ChronoUnit.MICROS.between(Instant.EPOCH, time);
  }
}
