package io.defradb.streams.verify;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.dag.CommitCheck;
import io.defradb.streams.events.JsonSerde;
import io.defradb.streams.guard.LossProcessor;
import java.time.Duration;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.Stores;

/**
 * Builds the example Kafka Streams topology that verifies a collection's commits and writes alarms
 * for forged or missing ones. Alarms are keyed by DocID.
 */
public final class CommitVerifier {
  private CommitVerifier() {}

  /**
   * Builds the topology.
   *
   * @param commits the source connector's topic of one collection, with {@code
   *     output.format=commit}; not compacted
   * @param alarms receives the problems
   * @param wait maximum time until the parents of a commit must have arrived
   */
  public static Topology topology(String commits, String alarms, CommitCheck check, Duration wait) {
    Serde<JsonNode> json = JsonSerde.create();
    var builder = new StreamsBuilder();
    for (String store : new String[] {CommitHistoryVerifier.SEEN, CommitHistoryVerifier.WANTED}) {
      builder.addStateStore(
          Stores.keyValueStoreBuilder(
              Stores.persistentKeyValueStore(store), Serdes.String(), json));
    }
    LossProcessor.stream(builder, commits, json)
        .process(
            () -> new CommitHistoryVerifier(check, wait),
            CommitHistoryVerifier.SEEN,
            CommitHistoryVerifier.WANTED)
        .to(alarms, Produced.with(Serdes.String(), json));
    return builder.build();
  }
}
