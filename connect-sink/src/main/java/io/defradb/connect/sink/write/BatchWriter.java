package io.defradb.connect.sink.write;

import static java.util.Objects.requireNonNull;

import io.defradb.client.NodeRefusal;
import io.defradb.connect.settings.OutageLog;
import io.defradb.connect.sink.dlq.DeadLetters;
import io.defradb.connect.sink.mapping.Operation;
import io.defradb.connect.sink.metrics.SinkMetrics;
import io.defradb.connect.sink.write.IngestClient.OperationResult;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.retry.Backoff;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one batch of Kafka records from the sink connector to the DefraDB node, and handles
 * retries and rejected records. It retries while the node is unavailable, busy, full or in
 * conflict. Records that the node rejects go to the dead letter queue. A batch that is rejected
 * without naming a record is halved until the invalid record is isolated; a batch without a timely
 * response is halved, too.
 */
final class BatchWriter {
  private static final Logger LOG = LoggerFactory.getLogger(BatchWriter.class);
  private static final Duration DELAY_MAX = Duration.ofSeconds(30);
  private static final int FOR_EVER = -1;

  /** The retry delays that a batch may spend waiting for deletes of other partitions. */
  private static final int DELETE_WAITS_MAX = 10;

  private final IngestClient route;
  private final DeadLetters deadLetters;
  private final ReplicationWaiter peers;
  private final AdaptiveBatchSize adaptiveBatchSize;
  private final boolean isReducing;
  private final int retriesMax;
  private final Duration retryDelay;
  private final SinkMetrics metrics;
  private final AtomicLong outdated = new AtomicLong();

  /**
   * @param peers waits for peers that must store a batch, too
   * @param adaptiveBatchSize adapts the batch size
   * @param isReducing whether to merge writes of one document
   * @param retriesMax -1 = unlimited
   */
  BatchWriter(
      IngestClient route,
      DeadLetters deadLetters,
      ReplicationWaiter peers,
      AdaptiveBatchSize adaptiveBatchSize,
      boolean isReducing,
      int retriesMax,
      Duration retryDelay,
      SinkMetrics metrics) {
    this.route = route;
    this.deadLetters = deadLetters;
    this.peers = peers;
    this.adaptiveBatchSize = adaptiveBatchSize;
    this.isReducing = isReducing;
    this.retriesMax = retriesMax;
    this.retryDelay = retryDelay;
    this.metrics = metrics;
  }

  /**
   * Returns when everything up to {@code batch.upTo} is stored or reported.
   *
   * @throws NodeChangedException if the batch was meant for another node
   */
  void write(Batch batch) throws InterruptedException {
    // A fault may stop the task. An operator who then skips its record must skip no earlier record.
    List<PendingRecord> records = batch.records();
    int valid = (int) records.stream().takeWhile(it -> it.fault() == null).count();
    if (valid == 0 || valid == records.size()) {
      store(batch);
    } else {
      Batch first = batch.part(records.subList(0, valid), batch.after());
      store(first);
      store(batch.part(records.subList(valid, records.size()), first.upTo()));
    }
  }

  private void store(Batch batch) throws InterruptedException {
    List<PendingRecord> left = new ArrayList<>(batch.records());
    reportUnmappable(left);
    if (isReducing
        && left.stream().noneMatch(PendingRecord::isTruncate)
        && isStoredReduced(batch, left)) {
      return;
    }
    int size = adaptiveBatchSize.records();
    long stored = batch.after();
    int deleteWaits = 0;
    while (!left.isEmpty()) {
      Batch part = batch.part(next(left, size), stored);
      try {
        if (isStored(part)) {
          stored = part.upTo();
          left.subList(0, part.records().size()).clear();
          size = Math.min(2 * size, adaptiveBatchSize.records());
        } else {
          size = half(part);
        }
      } catch (BatchRejectedException refused) {
        if (isBeforeItsDelete(refused, part) && deleteWaits++ < DELETE_WAITS_MAX) {
          Thread.sleep(retryDelay.toMillis());
        } else {
          size = afterRefusal(refused, part, left);
        }
      }
    }
  }

  /** Returns at most {@code size} records for one request. A truncate is sent alone. */
  private static List<PendingRecord> next(List<PendingRecord> left, int size) {
    int end = 1;
    while (end < Math.min(size, left.size())
        && !left.get(0).isTruncate()
        && !left.get(end).isTruncate()) {
      end++;
    }
    return left.subList(0, end);
  }

  /**
   * Returns whether the first record needs values of its former key's document, whose delete may
   * still be waiting in another partition.
   */
  private static boolean isBeforeItsDelete(BatchRejectedException refused, Batch part) {
    Operation first = part.records().get(0).operation();
    return refused.code() == ErrorCode.DOCUMENT_NOT_FOUND
        && refused.operation() == 0
        && first != null
        && first.isKeyChanged()
        && !first.row().keyChange().isDeletingFormer();
  }

  private static int half(Batch part) {
    return (part.records().size() + 1) / 2;
  }

  /**
   * Writes merged records. Returns false if one is rejected or the batch is too large; the original
   * records must then be sent.
   */
  private boolean isStoredReduced(Batch batch, List<PendingRecord> records)
      throws InterruptedException {
    try {
      return isStored(batch.part(ReductionBuffer.of(records), batch.after()));
    } catch (BatchRejectedException refused) {
      return false;
    }
  }

  /**
   * Reports records that could not be converted. They are stored in the dead letter queue before
   * the position moves past them, so that a crash causes duplicates but no losses.
   */
  private void reportUnmappable(List<PendingRecord> records) {
    boolean hasFaults = false;
    for (int i = 0; i < records.size(); i++) {
      PendingRecord pendingRecord = records.get(i);
      if (pendingRecord.fault() != null) {
        deadLetters.report(pendingRecord.record(), pendingRecord.fault());
        records.set(i, pendingRecord.withoutOperation());
        hasFaults = true;
      }
    }
    if (hasFaults) {
      deadLetters.awaitStored();
    }
  }

  /**
   * Returns how many records to send next. Records before a rejected one are valid and go first. A
   * rejected record that is alone or at the front is reported. Otherwise the batch is halved.
   */
  private int afterRefusal(BatchRejectedException refused, Batch part, List<PendingRecord> left) {
    List<Integer> operations = new ArrayList<>();
    for (int i = 0; i < part.records().size(); i++) {
      if (part.records().get(i).operation() != null) {
        operations.add(i);
      }
    }
    if (operations.isEmpty() || !refused.isAboutRecords()) {
      throw new ConnectException("The node rejects the batch: " + refused.getMessage(), refused);
    }
    boolean isNamed = refused.operation() != BatchRejectedException.UNNAMED;
    int rejected = operations.get(isNamed ? refused.operation() : 0);
    if (isNamed && rejected > 0) {
      return rejected;
    }
    boolean isTooLarge = !isNamed && refused.code().category() == ErrorCode.Category.TOO_LARGE;
    if (!isNamed && operations.size() > 1) {
      if (isTooLarge) {
        adaptiveBatchSize.failed(part.records().size());
      }
      return half(part);
    }
    if (isTooLarge) {
      adaptiveBatchSize.restore();
    }
    deadLetters.report(left.get(rejected).record(), refused);
    deadLetters.awaitStored();
    left.set(rejected, left.get(rejected).withoutOperation());
    return Math.max(1, part.records().size() / 2);
  }

  private void send(Batch batch) throws InterruptedException {
    long begin = System.nanoTime();
    List<OperationResult> results = route.send(batch).results();
    while (results.size() == 1 && results.get(0).isPartial()) {
      PendingRecord truncate = batch.records().get(0);
      Operation rest = requireNonNull(truncate.operation()).after(results.get(0).docId());
      results =
          route
              .send(batch.part(List.of(new PendingRecord(truncate.record(), rest)), batch.after()))
              .results();
    }
    results.stream().filter(OperationResult::isOutdated).forEach(it -> logOutdated(batch, it));
    peers.await();
    Duration took = Duration.ofNanos(System.nanoTime() - begin);
    int known = (int) results.stream().filter(OperationResult::isDuplicate).count();
    metrics.stored(results.size(), known, took, batch.newestMillis());
  }

  private void logOutdated(Batch batch, OperationResult result) {
    long count = outdated.incrementAndGet();
    if (Long.bitCount(count) == 1) { // increasingly rarely
      LOG.warn(
          "The record at offset {} of {} is skipped (number {} of this task): by version.field, it"
              + " is older than its document or than its row's delete. If it is not late,"
              + " check that versions always increase, and that deletes have the whole row."
              + " After a restore of the source or a move to another PostgreSQL cluster, remove"
              + " version.field, and take a snapshot",
          result.offset(),
          batch.partition(),
          count);
    }
  }

  /**
   * Sends a batch until the node responds. Returns false if the response did not arrive in time, or
   * a provider has failed: the complete batch might never succeed, but a part of it can.
   */
  private boolean isStored(Batch batch) throws InterruptedException {
    for (int attempt = 0; ; attempt++) {
      try {
        send(batch);
        adaptiveBatchSize.passed(batch.records().size());
        if (attempt > 0) {
          LOG.info("Stored the batch of {} at attempt {}", batch.partition(), attempt + 1);
        }
        return true;
      } catch (BatchRejectedException | NodeChangedException refused) {
        metrics.refused();
        throw refused;
      } catch (DefraException failure) {
        if (failure.code().category() == ErrorCode.Category.FORBIDDEN) {
          throw new ConnectException(
              "The node rejects the batch: " + failure.getMessage(), failure);
        }
        metrics.retry(failure instanceof NodeRefusal);
        if (retriesMax != FOR_EVER && attempt >= retriesMax) {
          throw new ConnectException(
              "The node has not stored a batch of "
                  + batch.partition()
                  + " after "
                  + (attempt + 1)
                  + " attempts: "
                  + failure.getMessage(),
              failure);
        }
        Duration delay =
            attempt == 0 ? retryDelay : Backoff.doubling(retryDelay, DELAY_MAX).step(attempt);
        Duration pause = NodeRefusal.pauseAfter(failure, delay);
        if (OutageLog.isDue(attempt + 1)) {
          LOG.warn(
              "A batch of {} up to offset {} failed {} times, retrying in {} ms: {}",
              batch.partition(),
              batch.upTo(),
              attempt + 1,
              pause.toMillis(),
              failure.getMessage());
        }
        Thread.sleep(pause.toMillis());
        if ((isLate(failure) || isProviderFailing(failure)) && batch.records().size() > 1) {
          adaptiveBatchSize.failed(batch.records().size());
          return false;
        }
      }
    }
  }

  /**
   * Returns whether a service behind the node has failed. Each attempt calls an embedding provider
   * for all records again, so a batch can exceed the provider's rate limit every time.
   */
  private static boolean isProviderFailing(DefraException failure) {
    return failure instanceof NodeRefusal && failure.code() == ErrorCode.UNAVAILABLE;
  }

  /**
   * Returns whether a response timed out after a connection was established, unlike with an
   * unavailable node.
   */
  private static boolean isLate(DefraException failure) {
    return failure.getCause() instanceof HttpTimeoutException late
        && !(late instanceof HttpConnectTimeoutException);
  }
}
