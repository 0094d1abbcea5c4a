package io.defradb.interop;

import io.debezium.serde.DebeziumSerdes;
import java.util.Map;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;

/** The first program of docs/connect/streams.md. */
public final class UsersByAge {
  record User(String name, Long age) {}

  static Topology topology() {
    Serde<User> users = DebeziumSerdes.payloadJson(User.class);
    users.configure(Map.of("from.field", "after", "unknown.properties.ignored", true), false);
    var builder = new StreamsBuilder();
    builder.stream("defradb.User", Consumed.with(Serdes.String(), users))
        .mapValues(user -> user == null ? null : user.age()) // null removes a deleted user
        .toTable(Materialized.with(Serdes.String(), Serdes.Long()))
        .groupBy(
            (key, age) -> KeyValue.pair(age, key), Grouped.with(Serdes.Long(), Serdes.String()))
        .count()
        .toStream()
        .to("users-by-age");
    return builder.build();
  }

  public static void main(String[] args) {
    var settings =
        Map.of(
            "application.id",
            "users-by-age",
            "bootstrap.servers",
            args[0],
            "processing.guarantee",
            "exactly_once_v2");
    new KafkaStreams(topology(), new StreamsConfig(settings)).start();
  }

  private UsersByAge() {}
}
