package io.defradb.connect.consumer;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.AuthorizationException;

/** Knows what the compaction of a topic can hide from its reader. For one thread. */
public final class Compaction {
  private static final long NEVER = Long.MAX_VALUE;

  private final String topic;
  private final TopicLog log;
  private final Consumer<String> warnings;
  private final Set<String> warned = new HashSet<>();
  private long tombstoneMillis = NEVER;

  /** Creates the rules for a topic. Each of the {@code warnings} is given once. */
  public Compaction(String topic, TopicLog log, Consumer<String> warnings) {
    this.topic = topic;
    this.log = log;
    this.warnings = warnings;
  }

  /** Reads the topic's settings from the broker. */
  public void refresh() {
    try {
      tombstoneMillis = log.tombstoneMillis().orElse(NEVER);
    } catch (AuthorizationException e) {
      warn(
          "Expired tombstones are not noticed without the right DescribeConfigs for the topic "
              + topic);
    }
  }

  /**
   * Returns the time before which a partition has lost no tombstone. A partition without a time is
   * newer than the others, and can have the deletes of their documents.
   */
  public static long readMillis(Map<Integer, Long> times, int partition, long ofNewReader) {
    return times.getOrDefault(
        partition, times.values().stream().min(Long::compare).orElse(ofNewReader));
  }

  public boolean isEnabled() {
    return tombstoneMillis != NEVER;
  }

  /** Returns how often a reader must note that a partition is idle, to avoid false alarms. */
  public Duration idlePeriod() {
    return Duration.ofMillis(tombstoneMillis / 4);
  }

  /**
   * Describes the loss if a gap in a partition can have had tombstones that expired unread.
   *
   * @param gap the number of offsets without a record
   * @param readMillis a time before which no unread tombstone was written; 0 = unknown
   */
  public Optional<String> findLoss(int partition, long gap, long readMillis, long nowMillis) {
    // A single offset may be the marker of a transaction. Deletes and ends of snapshots have two.
    if (gap < 2 || nowMillis - readMillis <= tombstoneMillis) {
      return Optional.empty();
    }
    return Optional.of(
        ("%s-%d %s, and compaction or an aborted transaction has left a later gap."
                + " The topic keeps tombstones for %d ms (delete.retention.ms), so deletes and"
                + " erasures may have expired unread")
            .formatted(
                topic,
                partition,
                readMillis == 0
                    ? "is read from its beginning"
                    : "was read as of " + Instant.ofEpochMilli(readMillis),
                tombstoneMillis));
  }

  /**
   * Checks the age of the first record that a new reader gets from a partition. A record outlasts
   * the end of a snapshot that lacks it, and a tombstone in another partition.
   */
  public void checkFirstRecord(long ageMillis) {
    if (ageMillis > tombstoneMillis) {
      warn(
          "The compacted topic "
              + topic
              + " is read from its beginning, and is older than its tombstones last."
              + " After a truncation, a restore, or a change of its partitions or keys, it has"
              + " documents that were removed or erased. Delete the source's offsets, so that a"
              + " new snapshot removes their rows");
    }
  }

  /** Notes that the topic has got more partitions. */
  public void noteAddedPartitions() {
    if (isEnabled()) {
      warn(
          "The compacted topic "
              + topic
              + " has got more partitions. A tombstone does not remove the earlier"
              + " records in another partition, so the topic can keep erased values. Send a new"
              + " snapshot, and then delete the records before it");
    }
  }

  private void warn(String text) {
    if (warned.add(text)) {
      warnings.accept(text);
    }
  }
}
