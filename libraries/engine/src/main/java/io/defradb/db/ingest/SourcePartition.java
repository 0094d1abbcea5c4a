package io.defradb.db.ingest;

import io.defradb.json.Required;

/**
 * Identifies a topic partition whose records a sink connector writes to the database, so that the
 * database can track the partition's offset. {@code sink}, {@code topic} and {@code partition}
 * identify the stored position. {@code clusterId} and {@code topicId} detect that the source was
 * replaced; they are empty if the sender does not know them.
 */
public record SourcePartition(
    @Required String sink,
    @Required String clusterId,
    @Required String topic,
    @Required String topicId,
    @Required int partition) {

  /** Returns whether both can be the same source: their IDs are equal or unknown. */
  boolean agreesWith(SourcePartition other) {
    return agree(clusterId, other.clusterId) && agree(topicId, other.topicId);
  }

  private static boolean agree(String one, String other) {
    return one.isEmpty() || other.isEmpty() || one.equals(other);
  }

  /** Returns this partition; missing IDs are taken from {@code known}. */
  SourcePartition completedBy(SourcePartition known) {
    return new SourcePartition(
        sink,
        clusterId.isEmpty() ? known.clusterId : clusterId,
        topic,
        topicId.isEmpty() ? known.topicId : topicId,
        partition);
  }
}
