package io.defradb.connect.source.snapshot;

import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.settings.SourceSettings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Runs the Kafka source's initial snapshots, which publish the existing documents of each source
 * partition before its changes are streamed. Up to {@code snapshot.max.threads} run in parallel,
 * each on its own thread with one batch read ahead. The records of a partition stay in order. For
 * one thread; must be closed.
 */
public final class InitialSnapshots implements AutoCloseable {
  private static final Duration STOP_WAIT = Duration.ofSeconds(5);

  /**
   * A batch of one partition.
   *
   * @param end where its stream begins; {@code null} = there are more documents
   * @param mark the marker with which the snapshot has begun; {@code null} = none
   */
  public record Batch(
      SourcePartition sourcePartition,
      List<SourceRecord> records,
      SourceOffset.@Nullable Streaming end,
      SourceOffset.@Nullable Mark mark) {}

  private final SourceSettings settings;
  private final Consumer<SourcePartition> onBegin;
  private final Deque<PartitionRead> waiting = new ArrayDeque<>();
  private final Set<PartitionRead> begun = new HashSet<>();
  private final Map<Future<List<SourceRecord>>, PartitionRead> running = new LinkedHashMap<>();
  private @Nullable ExecutorService threads;
  private CompletionService<List<SourceRecord>> reading;

  /**
   * @param onBegin called on the caller's thread before the first document of a partition is read
   */
  public InitialSnapshots(SourceSettings settings, Consumer<SourcePartition> onBegin) {
    this.settings = settings;
    this.onBegin = onBegin;
    this.reading = new ExecutorCompletionService<>(Runnable::run);
  }

  public void add(PartitionRead snapshot) {
    waiting.add(snapshot);
  }

  /** Returns whether all snapshots are complete. */
  public boolean isEmpty() {
    return waiting.isEmpty() && running.isEmpty();
  }

  /** Returns the partitions that are not complete. */
  public Collection<SourcePartition> sourcePartitions() {
    return Stream.concat(running.values().stream(), waiting.stream())
        .map(PartitionRead::sourcePartition)
        .toList();
  }

  /**
   * Returns the next batch of any partition; {@code null} if none arrived in time.
   *
   * @param wait time limit; zero = none
   * @throws io.defradb.error.DefraException of category RETRY: call again
   */
  public @Nullable Batch poll(Duration wait) throws InterruptedException {
    startNext();
    Future<List<SourceRecord>> done = reading.poll(wait.toMillis(), TimeUnit.MILLISECONDS);
    PartitionRead snapshot = done == null ? null : running.remove(done);
    if (done == null || snapshot == null) {
      return null;
    }
    try {
      List<SourceRecord> records = done.get();
      if (!snapshot.isEnded()) {
        waiting.addFirst(snapshot);
      } else {
        begun.remove(snapshot);
      }
      return new Batch(
          snapshot.sourcePartition(),
          records,
          snapshot.isEnded() ? snapshot.end() : null,
          snapshot.mark());
    } catch (ExecutionException e) {
      waiting.addLast(snapshot); // the others continue
      requeueFailed();
      throw cause(e);
    } finally {
      if (isEmpty()) {
        stopThreads();
      }
    }
  }

  private void startNext() {
    int max = settings.start().threads();
    if (threads == null && !waiting.isEmpty()) {
      ExecutorService started = Executors.newFixedThreadPool(max, this::thread);
      threads = started;
      reading = new ExecutorCompletionService<>(started);
    }
    while (running.size() < max && !waiting.isEmpty()) {
      PartitionRead next = waiting.remove();
      if (begun.add(next)) {
        onBegin.accept(next.sourcePartition());
      }
      running.put(
          reading.submit(() -> next.poll(settings.batchSize(), settings.limits().bytes())), next);
    }
  }

  private Thread thread(Runnable work) {
    var thread = new Thread(work, "defradb-snapshot-" + settings.name());
    thread.setDaemon(true);
    return thread;
  }

  /**
   * Queues other failed snapshots again. Concurrent failures, as with an unavailable node, count as
   * one.
   */
  private void requeueFailed() throws InterruptedException {
    for (Future<List<SourceRecord>> other : List.copyOf(running.keySet())) {
      PartitionRead snapshot = running.get(other);
      if (snapshot != null && other.isDone() && isFailed(other)) {
        running.remove(other);
        waiting.addFirst(snapshot);
      }
    }
  }

  private static boolean isFailed(Future<?> done) throws InterruptedException {
    try {
      done.get();
      return false;
    } catch (ExecutionException e) {
      return true;
    }
  }

  private static RuntimeException cause(ExecutionException e) throws InterruptedException {
    if (e.getCause() instanceof InterruptedException interrupted) {
      throw interrupted;
    }
    if (e.getCause() instanceof Error error) {
      throw error;
    }
    return e.getCause() instanceof RuntimeException why ? why : new IllegalStateException(e);
  }

  private void stopThreads() {
    ExecutorService started = threads;
    threads = null;
    reading = new ExecutorCompletionService<>(Runnable::run);
    if (started == null) {
      return;
    }
    started.shutdownNow();
    try {
      started.awaitTermination(STOP_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Discards all snapshots; others may be added. */
  @Override
  public void close() {
    stopThreads();
    running.values().forEach(PartitionRead::close);
    running.clear();
    waiting.forEach(PartitionRead::close);
    waiting.clear();
    begun.clear();
  }
}
