package io.defradb.connect.sink.write;

import java.util.OptionalLong;

/**
 * The Kafka sink's resume point for one topic partition: the last offset that the DefraDB node has
 * stored, and the offset from which to consume.
 *
 * @param identity current identity of the topic in the cluster
 * @param feedId feed of the node; a purged node gets a new one
 * @param offset largest stored offset; -1 = none
 * @param digest digest of the record there; empty = none, or not to be compared
 * @param deliveredFrom first offset to deliver; empty = where the consumer group resumes
 */
public record KnownPosition(
    TopicIdentity identity, String feedId, long offset, String digest, OptionalLong deliveredFrom) {
  private static final long NONE = -1;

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
