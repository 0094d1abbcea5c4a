package io.defradb.connect.consumer;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;

/**
 * Decides for every writer whether its topic has lost unread records: by retention, by the expiry
 * of tombstones, or because it was truncated or created again. The writer stores its position, and
 * chooses when the broker is asked. For one thread.
 */
public final class LossRules {
  static final Duration INTERVAL = Duration.ofMinutes(1);
  static final Duration INTERVAL_MIN = Duration.ofSeconds(1);

  private final String topic;
  private final TopicLog log;
  private final Compaction compaction;
  private final Consumer<String> warnings;
  private final Consumer<String> losses;

  /**
   * Says where a writer continues after a start.
   *
   * @param isNewTopic whether it begins at the topic's first records
   * @param truncations the partitions that go back, with their offsets
   */
  public record Continuation(boolean isNewTopic, Map<Integer, Long> truncations) {}

  /** Creates the rules. {@code losses} throws, unless the operator has accepted losses. */
  public LossRules(String topic, TopicLog log, Consumer<String> warnings, Consumer<String> losses) {
    this.topic = topic;
    this.log = log;
    this.compaction = new Compaction(topic, log, warnings);
    this.warnings = warnings;
    this.losses = losses;
  }

  public Compaction compaction() {
    return compaction;
  }

  /**
   * Checks that stored offsets belong to the topic with this ID, and to its present records.
   *
   * @param datedOffsets the offsets up to which the stored times cover all records
   */
  public Continuation resume(
      String id, LossWatch.Progress stored, Map<Integer, Long> datedOffsets) {
    boolean isAnother = stored.topicId() != null && !stored.topicId().equals(id);
    boolean isDated = stored.topicId() != null && datedOffsets.equals(stored.offsets());
    if (isAnother || (!isDated && !log.findTruncations(stored.offsets(), Map.of()).isEmpty())) {
      losses.accept(createdAgain());
      return new Continuation(true, Map.of());
    }
    Map<Integer, Long> truncations = log.findTruncations(datedOffsets, stored.readMillis());
    if (!truncations.isEmpty()) {
      losses.accept(TopicLog.describeTruncations(topic, truncations));
    }
    return new Continuation(false, truncations);
  }

  /** Describes a topic whose ID has changed. */
  public String createdAgain() {
    return "The stored offsets belong to an earlier topic "
        + topic
        + ": it was created again or truncated";
  }

  /** Returns whether retention has deleted unread records of a partition, and reports that. */
  public boolean checkBeginning(int partition, long next, long beginning) {
    if (beginning > next) {
      losses.accept(
          "The writer has %s-%d up to offset %d, but the topic has deleted the records before %d"
              .formatted(topic, partition, next, beginning));
    }
    return beginning > next;
  }

  /** Returns whether a new writer begins after deleted records, which is no loss, and warns. */
  public boolean checkFirstBeginning(int partition, long next, long beginning) {
    if (beginning > next) {
      warnings.accept(
          ("%s-%d has deleted its records before offset %d, so the result lacks their documents"
                  + " until the source sends a new snapshot")
              .formatted(topic, partition, beginning));
    }
    return beginning > next;
  }

  /** Returns the partitions that were read to their ends. Their read time is the present. */
  public List<Integer> idle(
      Collection<Integer> partitions, Map<Integer, Long> ends, IntToLongFunction next) {
    return partitions.stream()
        .filter(partition -> {
          long end = ends.getOrDefault(partition, 0L);
          return end >= next.applyAsLong(partition) && log.isRead(Map.of(partition, end), next);
        })
        .toList();
  }

  /** Returns the time between two checks for accidents that no record shows. */
  public Duration interval() {
    Duration period = Collections.max(List.of(INTERVAL_MIN, compaction.idlePeriod()));
    return Collections.min(List.of(INTERVAL, period));
  }
}
