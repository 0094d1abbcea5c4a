package io.defradb.connect.sink;

import io.defradb.connect.sink.settings.SinkSettings.NodeChange;
import io.defradb.connect.sink.write.KnownPosition;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * The sink task's state for one Kafka topic partition, which determines the offset where
 * consumption resumes and which records are accepted. It lasts from the partition's assignment
 * until its revocation. For one thread.
 *
 * <p>A node without a position is either new to the partition, or has replaced the node that has
 * its records. In the second case delivery starts after the first record that the topic still has;
 * a single seek to the beginning shows this.
 */
final class AssignedPartition {
  private final TopicPartition id;
  private Phase phase = new Unopened(OptionalLong.empty());

  private sealed interface Phase permits Unopened, Unproven, RewindDue, Seeking, Delivering {
    /** Returns the offset that delivery to a possible other node had reached; 0 = none. */
    default long reached() {
      return 0;
    }
  }

  /**
   * The node's position is not known yet.
   *
   * @param next next offset for a node that was replaced during delivery; empty = newly assigned
   */
  private record Unopened(OptionalLong next) implements Phase {}

  /** The node has no position, and nothing was delivered yet. */
  private record Unproven() implements Phase {}

  /** The next call of the task seeks the partition's beginning. */
  private record RewindDue(long reached) implements Phase {}

  /** A seek was requested. Records from before it are ignored. */
  private record Seeking(long reached) implements Phase {}

  /** Records are accepted, unless the first is before {@code reached}: then another node exists. */
  private record Delivering(long reached) implements Phase {}

  /** The action for the records of a delivery. */
  enum Verdict {
    /** Accept them: no record before them is missing. */
    ACCEPT,
    /** Ignore them: they will be delivered again after a seek. */
    IGNORE,
    /** Fail: earlier records exist, and another node has them. */
    REFUSE
  }

  AssignedPartition(TopicPartition id) {
    this.id = id;
  }

  TopicPartition id() {
    return id;
  }

  /** Returns whether the partition waits for the node's position. */
  boolean isUnopened() {
    return phase instanceof Unopened;
  }

  /** Returns whether the partition has waited for the node's position since its assignment. */
  boolean isNew() {
    return phase instanceof Unopened unopened && unopened.next.isEmpty();
  }

  /** Returns whether only the first record or a commit will show if earlier records are missing. */
  boolean isUnproven() {
    return phase instanceof Unproven;
  }

  boolean isSeeking() {
    return phase instanceof Seeking;
  }

  boolean isRewindDue() {
    return phase instanceof RewindDue;
  }

  /**
   * Sets the node's position. If the result says where delivery begins, the caller must seek there.
   *
   * @return the position to continue from, which differs from {@code known} if the node has
   *     replaced another one during delivery
   */
  KnownPosition open(KnownPosition known, NodeChange nodeChange) {
    OptionalLong next = phase instanceof Unopened unopened ? unopened.next : OptionalLong.empty();
    if (known.deliveredFrom().isPresent()) {
      phase = new Seeking(0);
      return known;
    }
    if (next.isEmpty()) {
      phase = nodeChange == NodeChange.FAIL ? new Unproven() : new Delivering(0);
      return known;
    }
    boolean isContinued = nodeChange == NodeChange.CONTINUE;
    phase = new Seeking(isContinued ? 0 : next.getAsLong());
    return KnownPosition.from(known.identity(), known.feedId(), isContinued ? next.getAsLong() : 0);
  }

  /**
   * Waits for the node's position again, because another node may have replaced the previous one.
   *
   * @param stored the last offset that the previous node did not need again; -1 = none
   */
  void reopen(long stored) {
    phase = new Unopened(OptionalLong.of(stored + 1));
  }

  /**
   * Judges a delivery.
   *
   * @param first offset at which it begins
   */
  Verdict decide(long first) {
    if (phase instanceof Delivering delivering) {
      return first < delivering.reached() ? Verdict.REFUSE : Verdict.ACCEPT;
    }
    return phase instanceof Unproven && first == 0 ? Verdict.ACCEPT : Verdict.IGNORE;
  }

  /** Ends the search for another node, because records were accepted. */
  void accepted() {
    phase = new Delivering(0);
  }

  /**
   * Records where delivery begins, from the first record or a commit. After the first offset no
   * seek is necessary.
   */
  void beginsAt(long offset) {
    if (isUnproven() && offset > 0) {
      phase = new RewindDue(offset);
    }
  }

  /** Records that the partition's beginning was sought. */
  void rewound() {
    phase = new Seeking(reached());
  }

  /** Records that a seek has taken effect. */
  void arrived() {
    phase = new Delivering(reached());
  }

  /** Returns the offset that delivery to a possible other node had reached; 0 = none. */
  long reached() {
    return phase.reached();
  }
}
