package io.defradb.connect.sink.write;

/**
 * The cluster ID and topic ID of a Kafka topic, by which the sink detects that the topic was
 * recreated. An empty ID is unknown.
 */
public record TopicIdentity(String clusterId, String topicId) {
  public static final TopicIdentity UNKNOWN = new TopicIdentity("", "");
}
