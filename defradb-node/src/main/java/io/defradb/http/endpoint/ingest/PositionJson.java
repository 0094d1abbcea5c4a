package io.defradb.http.endpoint.ingest;

import io.defradb.db.ingest.SourcePartition;
import io.defradb.document.JsonWriter;

/**
 * Writes the identity of an ingested Kafka partition (sink, cluster, topic, partition number) as
 * JSON for the responses of the HTTP ingest endpoints.
 */
final class PositionJson {
  private PositionJson() {}

  /** Writes the members into the object that is open. */
  static JsonWriter write(JsonWriter json, SourcePartition partition) {
    return json.name("sink")
        .string(partition.sink())
        .name("clusterId")
        .string(partition.clusterId())
        .name("topic")
        .string(partition.topic())
        .name("topicId")
        .string(partition.topicId())
        .name("partition")
        .number(partition.partition());
  }
}
