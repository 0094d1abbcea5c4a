package io.defradb.streams.conflict;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.streams.events.JsonSerde;
import io.defradb.streams.guard.LossProcessor;
import java.time.Duration;
import java.time.Instant;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;

/**
 * Builds the example Kafka Streams topology that reads a collection's commits and reports each
 * value that was lost to a concurrent write. It writes an event for each such value, and the number
 * of conflicts by winner, loser and window. The window is part of the key. Kafka's own windows
 * would drop the conflicts of a slower partition after they have closed.
 */
public final class ConflictAudit {
  private ConflictAudit() {}

  /**
   * Builds the topology.
   *
   * @param commits the source connector's topic of one collection, with {@code
   *     output.format=commit}; not compacted
   * @param conflicts receives the events, by DocID
   * @param pairs receives the counts, by {@code winner>loser}
   */
  public static Topology topology(String commits, String conflicts, String pairs, Duration window) {
    Serde<JsonNode> json = JsonSerde.create();
    var builder = new StreamsBuilder();
    builder.addStateStore(
        Stores.keyValueStoreBuilder(
            Stores.persistentKeyValueStore(ConflictFinder.REGISTERS), Serdes.String(), json));
    builder.addStateStore(
        Stores.keyValueStoreBuilder(
            Stores.persistentKeyValueStore(ConflictFinder.SEEN), Serdes.String(), Serdes.String()));
    KStream<String, JsonNode> found =
        LossProcessor.stream(builder, commits, json)
            .process(ConflictFinder::new, ConflictFinder.REGISTERS, ConflictFinder.SEEN);
    found.to(conflicts, Produced.with(Serdes.String(), json));
    found
        .filter((docId, conflict) -> conflict != null)
        .groupBy(
            (docId, conflict) -> pair(conflict, window),
            Grouped.with("by-pair-and-window", json, json))
        .count(
            Materialized.<JsonNode, Long, KeyValueStore<Bytes, byte[]>>as(
                    "conflicts-by-pair-and-window")
                .withKeySerde(json)
                .withValueSerde(Serdes.Long()))
        .toStream()
        .map((pair, count) -> KeyValue.pair(name(pair), row(pair, count)))
        .to(pairs, Produced.with(Serdes.String(), json));
    return builder.build();
  }

  /** Returns the winner, the loser and the start of the conflict's window. */
  private static JsonNode pair(JsonNode conflict, Duration window) {
    long millis = conflict.path("ts_ms").asLong();
    ObjectNode pair = JsonNodeFactory.instance.objectNode();
    pair.put("winner", conflict.at("/winner/author").asText());
    pair.put("loser", conflict.at("/loser/author").asText());
    pair.put("window", Instant.ofEpochMilli(millis - millis % window.toMillis()).toString());
    return pair;
  }

  private static String name(JsonNode pair) {
    return pair.path("winner").asText() + ">" + pair.path("loser").asText();
  }

  private static JsonNode row(JsonNode pair, long count) {
    return pair.<ObjectNode>deepCopy().put("conflicts", count);
  }
}
