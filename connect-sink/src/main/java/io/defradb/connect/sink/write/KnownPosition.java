package io.defradb.connect.sink.write;

import io.defradb.connect.sink.write.IngestClient.StoredPosition;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * The Kafka sink's resume point for one topic partition: the last offset that the DefraDB node has
 * stored, and the offset from which to consume.
 *
 * @param identity current identity of the topic in the cluster
 * @param feedId feed of the node; a purged node gets a new one
 * @param offset largest stored offset; -1 = none
 * @param digest digest of the record there; empty = none, or not to be compared
 * @param deliveredFrom first offset to deliver; empty = where the consumer group resumes
 * @param addedAfterMillis a first record after this time suggests that the partition was added to
 *     its topic; {@link Long#MAX_VALUE} = no record does
 */
public record KnownPosition(
    TopicIdentity identity,
    String feedId,
    long offset,
    String digest,
    OptionalLong deliveredFrom,
    long addedAfterMillis) {
  private static final long NONE = -1;

  public KnownPosition(
      TopicIdentity identity,
      String feedId,
      long offset,
      String digest,
      OptionalLong deliveredFrom) {
    this(identity, feedId, offset, digest, deliveredFrom, Long.MAX_VALUE);
  }

  /**
   * Notes whether the partition may have been added. That is so if the node has positions only for
   * lower partitions of the topic, and has got their records before this partition's first record
   * was produced.
   */
  public KnownPosition among(TopicPartition partition, List<StoredPosition> stored) {
    List<StoredPosition> others =
        stored.stream().filter(it -> it.partition().topic().equals(partition.topic())).toList();
    if (others.stream().anyMatch(it -> it.partition().partition() >= partition.partition())) {
      return this;
    }
    long after =
        others.stream()
            .flatMapToLong(it -> RecordDigest.millis(it.digest()).stream())
            .min()
            .orElse(Long.MAX_VALUE);
    return new KnownPosition(identity, feedId, offset, digest, deliveredFrom, after);
  }

  public boolean isStored() {
    return offset > NONE;
  }

  /** Returns the position of a partition for which the node has none. */
  public static KnownPosition none(TopicIdentity identity, String feedId) {
    return new KnownPosition(identity, feedId, NONE, "", OptionalLong.empty());
  }

  /**
   * Returns an empty position that starts delivery at {@code offset}, whatever the consumer group
   * has committed.
   */
  public static KnownPosition from(TopicIdentity identity, String feedId, long offset) {
    return new KnownPosition(identity, feedId, NONE, "", OptionalLong.of(offset));
  }

  /**
   * Returns a stored position. If there is a digest, its record is delivered again to verify that
   * the topic is the same.
   */
  public static KnownPosition stored(
      TopicIdentity identity, String feedId, long offset, String digest) {
    return new KnownPosition(
        identity, feedId, offset, digest, OptionalLong.of(digest.isEmpty() ? offset + 1 : offset));
  }
}
