package io.defradb.connect.sink.write;

import io.defradb.connect.sink.dlq.DeadLetters;
import io.defradb.connect.sink.metrics.SinkMetrics;
import io.defradb.connect.sink.settings.SinkSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the Kafka sink's records to the DefraDB node on background threads, in order for each
 * partition, while the task continues to poll. There is one queue per partition; a few threads send
 * batches, one at a time for each partition. The first failure is stored and thrown at the task's
 * next call.
 *
 * <p>Memory is bounded: {@link #isFull} signals the task to pause, and the task itself holds no
 * records. Safe for use by many threads.
 */
public final class PartitionWriters implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionWriters.class);
  private static final int THREADS = 2;

  /**
   * Waiting batches: enough to work between two polls. More would only burden the garbage
   * collector.
   */
  private static final int BATCHES_WAITING_MAX = 4;

  /**
   * The node accepts four times as much, because texts can be longer in UTF-8 than their number of
   * characters.
   */
  private static final long BATCH_BYTES_MAX = 4L * 1024 * 1024;

  private static final Duration STOP_WAIT = Duration.ofSeconds(10);

  private final SinkSettings settings;
  private final AdaptiveBatchSize adaptiveBatchSize;
  private final BatchWriter writer;
  private final Thread[] threads = new Thread[THREADS];
  private final Map<TopicPartition, PartitionQueue> queues = new LinkedHashMap<>();
  private final Map<TopicPartition, Long> changed = new HashMap<>();
  private final SinkMetrics metrics;
  private int waiting;
  private int inFlight;
  private boolean isStopped;
  private @Nullable RuntimeException failure;

  public PartitionWriters(
      SinkSettings settings, IngestClient route, DeadLetters deadLetters, SinkMetrics metrics) {
    this.settings = settings;
    this.metrics = metrics;
    this.adaptiveBatchSize = new AdaptiveBatchSize(settings.batchSizeMax());
    this.writer =
        new BatchWriter(
            route,
            deadLetters,
            new ReplicationWaiter(
                route, settings.peersWaitedFor(), settings.node().requestTimeout()),
            adaptiveBatchSize,
            settings.isReducing(),
            settings.retriesMax(),
            settings.retryDelay(),
            metrics);
    for (int i = 0; i < THREADS; i++) {
      threads[i] = new Thread(this::run, "defradb-sink-" + settings.sink() + "-" + i);
      threads[i].setDaemon(true);
      threads[i].start();
    }
  }

  public synchronized void open(TopicPartition partition, KnownPosition known) {
    close(partition);
    queues.put(partition, new PartitionQueue(partition, known));
  }

  /** Closes a partition and waits for the end of its batch in flight. */
  public synchronized void closeAndAwait(TopicPartition partition) throws InterruptedException {
    PartitionQueue queue = queues.get(partition);
    close(partition);
    while (queue != null && queue.isInFlight() && failure == null && !isStopped) {
      wait();
    }
  }

  /**
   * Closes a partition and drops its waiting records, which are delivered to another task. A batch
   * in flight ends by itself.
   */
  public synchronized void close(TopicPartition partition) {
    PartitionQueue queue = queues.remove(partition);
    changed.remove(partition);
    if (queue != null) {
      metrics.forget(partition.toString());
      waiting -= queue.size();
    }
  }

  /**
   * Queues a record; ignores it if the partition is not open. Throws {@link
   * ForeignRecordException}.
   */
  public synchronized void add(TopicPartition partition, PendingRecord pendingRecord) {
    PartitionQueue queue = queues.get(partition);
    if (queue != null) {
      int before = queue.size();
      queue.add(pendingRecord);
      waiting += queue.size() - before;
    }
  }

  /** Wakes the threads after a complete delivery was added. */
  public synchronized void flush() {
    notifyAll();
  }

  /** Returns the number of records that are not stored yet. */
  public synchronized int unstored() {
    return waiting + inFlight;
  }

  public synchronized boolean isFull() {
    return waiting >= BATCHES_WAITING_MAX * settings.batchSizeMax()
        || bytes() >= BATCHES_WAITING_MAX * BATCH_BYTES_MAX;
  }

  /** Returns whether enough space is free to resume delivery. */
  public synchronized boolean isDrained() {
    return waiting <= BATCHES_WAITING_MAX * settings.batchSizeMax() / 2
        && bytes() <= BATCHES_WAITING_MAX * BATCH_BYTES_MAX / 2;
  }

  private long bytes() {
    return queues.values().stream().mapToLong(PartitionQueue::bytes).sum();
  }

  /** Returns the stored offsets by partition, without partitions that have none. */
  public synchronized Map<TopicPartition, Long> stored() {
    Map<TopicPartition, Long> stored = new HashMap<>();
    queues.forEach((partition, queue) -> {
      if (queue.storedOffset() >= 0) {
        stored.put(partition, queue.storedOffset());
      }
    });
    return stored;
  }

  /** Returns whether all added records are stored, or in the dead letter queue. */
  public synchronized boolean isIdle(TopicPartition partition) {
    PartitionQueue queue = queues.get(partition);
    return queue != null && queue.size() == 0 && !queue.isInFlight() && failure == null;
  }

  public synchronized void requireHealthy() {
    if (failure != null) {
      throw failure;
    }
  }

  private void run() {
    try {
      for (Work work = next(); work != null; work = next()) {
        write(work);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ConnectException e) {
      fail(e);
    } catch (RuntimeException | Error e) { // such as a lack of memory
      fail(new ConnectException(e.getMessage(), e));
    }
  }

  private void write(Work work) throws InterruptedException {
    try {
      writer.write(work.batch());
      stored(work);
    } catch (NodeChangedException e) {
      LOG.warn("{} waits until the node's position is known again: {}", work, e.getMessage());
      changed(work.queue());
    } finally {
      removeInFlight(work.batch().records().size());
    }
  }

  private synchronized void removeInFlight(int records) {
    inFlight -= records;
  }

  /**
   * Closes a partition after the node has changed. Its waiting records were meant for another node;
   * they are dropped, and delivered again if necessary. Partitions without a batch in flight are
   * closed, too: the node may have lost their positions, and their next record could be far away.
   */
  private synchronized void changed(PartitionQueue advanced) {
    if (queues.get(advanced.partition()) == advanced) {
      for (PartitionQueue queue : List.copyOf(queues.values())) {
        if (queue == advanced || queue.storedOffset() >= 0 && !queue.isInFlight()) {
          close(queue.partition());
          changed.put(queue.partition(), queue.leftOffset());
        }
      }
    }
    advanced.stored(advanced.storedOffset());
    notifyAll();
  }

  /** Closes a partition because the node has changed, unless a batch is about to show that. */
  public synchronized void change(TopicPartition partition) {
    PartitionQueue queue = queues.get(partition);
    if (queue != null && queue.storedOffset() >= 0 && isIdle(partition)) {
      close(partition);
      changed.put(partition, queue.leftOffset());
    }
  }

  /** Closes all partitions, because another hub takes over. Batches in flight end by themselves. */
  public synchronized void changeAll() {
    for (PartitionQueue queue : List.copyOf(queues.values())) {
      close(queue.partition());
      changed.put(queue.partition(), queue.leftOffset());
    }
  }

  /**
   * Returns the partitions that were closed because the node has changed, and forgets them. The
   * values are the largest offsets that the previous node did not need again; -1 = none.
   */
  public synchronized Map<TopicPartition, Long> takeChanged() {
    Map<TopicPartition, Long> taken = Map.copyOf(changed);
    changed.clear();
    return taken;
  }

  private synchronized void fail(RuntimeException e) {
    if (failure == null) {
      failure = e;
    }
    notifyAll();
  }

  /** A batch and its queue, which may be replaced by another one for the same partition. */
  private record Work(PartitionQueue queue, Batch batch) {
    @Override
    public String toString() {
      return queue.partition().toString();
    }
  }

  private synchronized @Nullable Work next() throws InterruptedException {
    while (!isStopped && failure == null) {
      for (PartitionQueue queue : queues.values()) {
        if (queue.isReady()) {
          queues.remove(queue.partition()); // moved to the end of the queue
          queues.put(queue.partition(), queue);
          List<PendingRecord> records = queue.take(adaptiveBatchSize.records(), BATCH_BYTES_MAX);
          waiting -= records.size();
          inFlight += records.size();
          return new Work(queue, batch(queue, records));
        }
      }
      wait();
    }
    return null;
  }

  private Batch batch(PartitionQueue queue, List<PendingRecord> records) {
    return new Batch(
        settings.sink(),
        queue.partition(),
        queue.identity(),
        settings.isPositionAdopted(),
        settings.forTopic(queue.partition().topic()).match(),
        records,
        records.get(records.size() - 1).offset(),
        queue.feedId(),
        queue.storedOffset());
  }

  private synchronized void stored(Work work) {
    PartitionQueue queue = work.queue();
    queue.stored(work.batch().upTo());
    if (queues.get(queue.partition()) == queue) { // otherwise the partition was reassigned
      metrics.position(work.toString(), queue.storedOffset());
    }
    notifyAll();
  }

  /** Stops the threads. Records that were not stored are delivered again after a restart. */
  @Override
  public void close() {
    synchronized (this) {
      isStopped = true;
      notifyAll();
    }
    try {
      for (Thread thread : threads) {
        thread.interrupt();
        thread.join(STOP_WAIT.toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
