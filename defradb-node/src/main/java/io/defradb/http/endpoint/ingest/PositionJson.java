package io.defradb.http.endpoint.ingest;

import io.defradb.db.ingest.SourcePartition;
import io.defradb.document.JsonWriter;

/**
 * Writes as JSON which Kafka partition a sink connector reads (sink, cluster, topic and partition
 * number), for the HTTP responses that tell the connector how far it has come.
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
