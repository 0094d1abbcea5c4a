package io.defradb.connect.iceberg;

import io.defradb.connect.consumer.Broker;
import io.defradb.connect.consumer.Compaction;
import io.defradb.connect.consumer.LossRules;
import io.defradb.connect.consumer.LossWatch;
import io.defradb.connect.consumer.TopicEnds;
import io.defradb.connect.iceberg.event.ChangeEvents;
import io.defradb.connect.iceberg.settings.IcebergSettings;
import io.defradb.connect.iceberg.table.Batch;
import io.defradb.connect.iceberg.table.CurrentStateTable;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the {@link LossRules} in a task of Kafka Connect, which must not wait for the broker, and
 * may have no access to it. The position is that of the table's batch. For one thread.
 */
final class LossCheck {
  private static final Logger LOG = LoggerFactory.getLogger(LossCheck.class);
  private static final Duration STORE_INTERVAL_MIN = Duration.ofMinutes(1);
  private static final String REMEDY =
      ". To keep the table, set iceberg.fail-on-data-loss=false until it has caught up. Then remove"
          + " that setting and delete the source's offsets, so that a new snapshot brings the"
          + " missing changes, deletes and erasures";

  private final String topic;
  private final String name;
  private final CurrentStateTable table;
  private final Batch batch;
  private final Broker broker;
  private final LossRules rules;
  private final Compaction compaction;
  private final boolean isLossFatal;
  private final boolean isOldTopicFatal;
  private final Retries queries;
  private final Map<Integer, Long> beginnings = new HashMap<>();

  /** The partitions that were moved past lost records, and have delivered no record since. */
  private final Set<Integer> trimmed = new HashSet<>();

  private long dueNanos = System.nanoTime();
  private long storedMillis;
  private boolean followsLoss;

  /** Whether the table had read nothing when partitions were last opened. */
  private boolean isTableNew;

  /**
   * Tombstones that may have expired before the table exists. They matter only once it has a row,
   * and until then it could not store that the loss was accepted.
   */
  private @Nullable String earlyLoss;

  LossCheck(
      String topic,
      CurrentStateTable table,
      Batch batch,
      Broker broker,
      IcebergSettings settings,
      Runnable onRetry) {
    this.topic = topic;
    this.name = settings.tableOf(topic).toString();
    this.table = table;
    this.batch = batch;
    this.broker = broker;
    this.rules = new LossRules(topic, broker.endsOf(topic), LOG::warn, this::reportLoss);
    this.compaction = rules.compaction();
    this.isLossFatal = settings.isLossFatal();
    this.isOldTopicFatal = settings.isOldTopicFatal();
    this.queries =
        new Retries(
            "Asking the broker for deleted records (see iceberg.kafka.*)",
            isLossFatal ? settings.retryTimeout() : ChronoUnit.FOREVER.getDuration(),
            onRetry);
  }

  /**
   * Returns where the table continues, after checking that its offsets belong to this topic.
   *
   * @throws KafkaException if the broker, which has named the table's topic before, does not now
   */
  CurrentStateTable.Progress resume() throws IOException {
    CurrentStateTable.Progress stored = table.progress();
    isTableNew = stored.offsets().isEmpty();
    if (stored.topicId() == null || !broker.hasAddress()) {
      return stored;
    }
    String id = broker.topicId(topic);
    if (batch.topicId() != null) {
      requireSameTopic(id);
    }
    batch.identify(id);
    var progress = new LossWatch.Progress(stored.topicId(), stored.offsets(), stored.readMillis());
    LossRules.Continuation next = rules.resume(id, progress, stored.offsets());
    if (next.isNewTopic()) {
      table.restartTopic(stored.topicId(), id);
      return table.progress();
    }
    batch.noteBeginnings(stored.beginnings());
    if (next.truncations().isEmpty()) {
      return stored;
    }
    table.rewind(next.truncations());
    return table.progress();
  }

  long readMillis(CurrentStateTable.Progress stored, int partition) {
    return Compaction.readMillis(stored.readMillis(), partition, newTableMillis());
  }

  /**
   * Returns the read time of a new table. The compaction that starts a tombstone's time also
   * removes the document's earlier records, but not those in other partitions, or those that only
   * the end of a snapshot has removed.
   */
  private long newTableMillis() {
    return isOldTopicFatal ? 0 : System.currentTimeMillis();
  }

  /** Returns the failure for a partition that continues before the table's offset. */
  ConnectException wentBack(int partition, long expected, long offset) {
    String loss =
        "The table %s has %s-%d up to offset %d, but the topic continues at %d: it was created again or truncated"
            .formatted(name, topic, partition, expected, offset);
    if (isLossFatal) {
      return new ConnectException(loss + REMEDY);
    }
    try {
      table.restartTopic(table.progress().topicId(), null);
    } catch (IOException e) {
      return new ConnectException(loss + ". Restart the tasks", e);
    }
    return new ConnectException(loss + ". Restart the tasks, which then begin at its first record");
  }

  /** Begins a delivery. Its records were fetched before, so one query per partition is enough. */
  void reset() {
    beginnings.clear();
    for (int partition : batch.starts().keySet()) {
      if (isTableNew && batch.next(partition) == 0) {
        batch.markRead(partition, newTableMillis());
      }
    }
  }

  /**
   * Checks the offset of the next record. Returns false if the record must wait for the broker.
   *
   * @throws ConnectException if records are lost, or the broker cannot be asked
   */
  boolean check(SinkRecord record) {
    int partition = record.originalKafkaPartition();
    long expected = batch.next(partition);
    long offset = record.originalKafkaOffset();
    followsLoss = trimmed.contains(partition);
    if (offset > expected && !checkGap(partition, expected, offset)) {
      return false;
    }
    trimmed.remove(partition);
    if (isTableNew && offset == 0 && ChangeEvents.isUpdate(record)) {
      LOG.warn(
          "{}-{} begins with an update. Unless the partition was added later, the table {} lacks"
              + " documents until the source sends a new snapshot",
          topic,
          partition,
          name);
    }
    if (record.timestamp() != null) {
      long now = System.currentTimeMillis();
      batch.markRead(partition, record.timestamp());
      if (isTableNew && expected == 0) {
        compaction.checkFirstRecord(now - record.timestamp());
      }
    }
    return true;
  }

  private boolean checkGap(int partition, long expected, long offset) {
    if (batch.topicId() == null && (expected == 0 || offset == expected + 1)) {
      // Old topics and transactions have such gaps. The watch warns of the missing broker.
      followsLoss = expected == 0;
      return true;
    }
    if (isLossFatal && !broker.hasAddress()) {
      throw new ConnectException(
          ("The table %s continues %s-%d at offset %d instead of %d, and only the broker knows"
                  + " whether records are lost. Set iceberg.kafka.bootstrap.servers")
              .formatted(name, topic, partition, offset, expected));
    }
    if (!beginnings.containsKey(partition) && !queries.attempt(this::queryBeginnings)) {
      followsLoss = true;
      return !isLossFatal;
    }
    followsLoss |= expected == 0 && beginnings.getOrDefault(partition, 0L) > 0;
    if (checkBeginning(partition)) {
      followsLoss = true;
    } else {
      checkTombstones(partition, offset);
    }
    return true;
  }

  /** Reports expired tombstones if they can be why a partition has no record before an offset. */
  private void checkTombstones(int partition, long offset) {
    long first = Math.max(batch.next(partition), beginnings.getOrDefault(partition, 0L));
    long read = Objects.requireNonNull(batch.readMillis().get(partition));
    long now = System.currentTimeMillis();
    Optional<String> loss = compaction.findLoss(partition, offset - first, read, now);
    if (loss.isPresent()) {

      if (isOldTopicFatal && isTableNew) {
        earlyLoss = loss.get();
        batch.force();
      } else {
        reportLoss(loss.get());
      }
      batch.markRead(partition, now);
    }
  }

  private boolean queryBeginnings() {
    if (dueNanos - System.nanoTime() <= 0) {
      compaction.refresh();
    }
    beginnings.putAll(broker.endsOf(topic).beginnings());
    return true;
  }

  /** Returns whether retention has deleted unread records of a partition, and reports that. */
  private boolean checkBeginning(int partition) {
    long expected = batch.next(partition);
    long beginning = beginnings.getOrDefault(partition, 0L);
    // A new table begins with the records that are left. An older position ends before a marker.
    boolean isExcused =
        beginning <= batch.beginnings().getOrDefault(partition, 0L)
            && (expected == 0 || beginning == expected + 1);
    return !isExcused && rules.checkBeginning(partition, expected, beginning);
  }

  /** Returns whether records before the last checked one may be missing from the table. */
  boolean followsLoss() {
    return followsLoss;
  }

  /**
   * Checks the topic's identity if that is due. It also notes that a compacted topic is idle, so
   * that a later gap raises no false alarm.
   */
  void watch() {
    if (dueNanos - System.nanoTime() > 0 || batch.starts().isEmpty() || broker.isFailing()) {
      return;
    }
    try {
      if (!broker.hasAddress()) {
        throw new KafkaException("iceberg.kafka.bootstrap.servers is not set");
      }
      requireSameTopic(broker.topicId(topic));
      compaction.refresh();
      Map<Integer, Long> ends = broker.endsOf(topic).ends();
      checkBeginnings(ends);
      passMarkers(ends);
      if (!batch.beginnings().isEmpty() && ends.size() > batch.beginnings().size()) {
        compaction.noteAddedPartitions();
      }

      if (compaction.isEnabled()) {
        noteIdlePartitions(ends);
      }
      dueNanos = System.nanoTime() + rules.interval().toNanos();
    } catch (ConnectException e) {
      throw e;
    } catch (KafkaException e) {
      noteFailure(e);
    }
  }

  private void noteFailure(KafkaException cause) {
    LOG.warn(
        "Asking the broker about the topic {} failed, so the table {} may not notice if the topic"
            + " loses records or is created again: {}",
        topic,
        name,
        cause.getMessage());
    broker.noteFailure();
  }

  /** Looks for deleted records, because the next record of an idle partition may never come. */
  private void checkBeginnings(Map<Integer, Long> ends) {
    TopicEnds log = broker.endsOf(topic);
    beginnings.putAll(log.beginnings());
    for (int partition : batch.starts().keySet()) {
      long beginning = beginnings.getOrDefault(partition, 0L);
      if (isLossFatal) {
        checkBeginning(partition);
      }
      if (beginning > batch.next(partition)
          && log.isRead(Map.of(partition, ends.getOrDefault(partition, 0L)), any -> beginning)) {
        if (checkBeginning(partition)) {
          trimmed.add(partition);
        }
        batch.advance(partition, beginning);
      }
    }
  }

  /** Reports an early loss once the table exists. */
  void checkBeforeCommit() {
    if (earlyLoss != null && table.exists()) {
      reportLoss(earlyLoss);
    }
  }

  /**
   * Adds the transaction markers at the ends of partitions to the batch. Connect does not deliver
   * them, and a marker that retention has deleted cannot be told from a lost record.
   */
  void passMarkersBeforeCommit() {
    if (batch.topicId() != null && !broker.isFailing()) {
      try {
        passMarkers(broker.endsOf(topic).ends());
      } catch (KafkaException e) {
        noteFailure(e);
      }
    }
  }

  private void passMarkers(Map<Integer, Long> ends) {
    TopicEnds log = broker.endsOf(topic);
    for (int partition : batch.starts().keySet()) {
      long next = batch.next(partition);
      if (ends.getOrDefault(partition, 0L) == next + 1
          && !log.mayHaveRecords(partition, next, next + 1)
          && log.beginnings().getOrDefault(partition, 0L) <= next) {
        batch.advance(partition, next + 1);
      }
    }
  }

  /** Returns whether the next owner of a partition would take an old read time for a loss. */
  boolean needsReadTimes() {
    return compaction.isEnabled();
  }

  /** Fails if the topic was created again. A running consumer skips its first records. */
  void checkTopicId() {
    if (batch.topicId() != null) {
      requireSameTopic(broker.topicId(topic));
    }
  }

  private void requireSameTopic(String id) {
    String known = batch.topicId();
    if (known == null) {
      noteBeginnings();
      batch.identify(id);
      batch.force(); // A table with an older position may get no further record of this topic.
    } else if (!known.equals(id)) {
      throw new ConnectException(
          ofTable(rules.createdAgain())
              + (isLossFatal
                  ? REMEDY
                  : ". Restart the tasks, which then begin at its first record"));
    }
  }

  /** Stores what retention has deleted so far, so that later deletions count as losses. */
  private void noteBeginnings() {
    batch.noteBeginnings(broker.endsOf(topic).beginnings());
    for (int partition : batch.starts().keySet()) {
      long beginning = batch.beginnings().getOrDefault(partition, 0L);
      rules.checkFirstBeginning(partition, batch.next(partition), beginning);
    }
  }

  /** Marks the partitions that were read to their ends, and has that stored after each period. */
  private void noteIdlePartitions(Map<Integer, Long> ends) {
    long now = System.currentTimeMillis();
    for (int partition : rules.idle(batch.starts().keySet(), ends, batch::next)) {
      checkTombstones(partition, ends.getOrDefault(partition, 0L));
      batch.markRead(partition, now);
    }
    if (now - storedMillis
        > Math.max(STORE_INTERVAL_MIN.toMillis(), compaction.idlePeriod().toMillis())) {
      batch.force();
      storedMillis = now;
    }
  }

  private String ofTable(String loss) {
    return "The table " + name + " may lack records: " + loss;
  }

  private void reportLoss(String loss) {
    if (isLossFatal) {
      throw new ConnectException(ofTable(loss) + REMEDY);
    }
    LOG.warn(ofTable(loss));
  }
}
