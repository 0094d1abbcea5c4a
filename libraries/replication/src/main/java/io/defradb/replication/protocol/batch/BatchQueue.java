package io.defradb.replication.protocol.batch;

import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.heap.PeerMemory;
import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.protocol.compact.Packet;
import io.defradb.replication.protocol.push.BundleIntake.CommitBundle;
import io.defradb.replication.protocol.push.Receipt;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Holds received batches in their packed form, and unpacks and merges a few at a time. Streams take
 * turns, so that one document does not wait for the backlog of another peer. Thread-safe and
 * non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures complete the response
final class BatchQueue {
  private static final Logger LOG = Loggers.get("net");
  private static final PeerMemory MEMORY = PeerMemory.ofProcess();

  /** An unpacked batch takes a few megabytes. */
  private static final int RUNNING_MAX = Math.min(8, MEMORY.threadsMax());

  /**
   * Among many streams, batches wait for each other, so that they share wake-ups and disk syncs.
   */
  private static final int STREAMS_PER_MILLISECOND = 16;

  private static final int GATHERING_MILLIS_MAX = 60;

  /** Maximum size of all waiting batches, and the guaranteed share of a peer. */
  private static final int BYTES_MAX = Math.max(2 * BatchMessages.BYTES_MAX, MEMORY.bufferBytes());

  private static final int FAIR_BYTES = 64 << 10;

  /** Memory of a symbol's reference, which takes one byte of the message. */
  private static final int SYMBOL_BYTES = 8;

  private final BatchServer.Intake intake;
  private final Supplier<CompletionStage<Void>> whenSynced;
  private final Executor workers;
  private final FairShareLimiter<PeerId> memory = new FairShareLimiter<>(BYTES_MAX, FAIR_BYTES);
  private final LongAdder finished = new LongAdder();
  private final LongAdder rejected = new LongAdder();

  /** The sources with waiting batches. */
  private final Queue<Source> turns = new ArrayDeque<>();

  private int running;
  private int streams;
  private boolean isGathering;

  /** Completes when the merged batches have waited long enough for each other. */
  private CompletableFuture<Void> gathered = CompletableFuture.completedFuture(null);

  /** The batches of one stream. Guarded by the queue. */
  static final class Source {
    private final PeerId peer;
    private final EventLoop loop;
    private final Queue<Batch> waiting = new ArrayDeque<>();

    /** Completes when the last started batch is in the merge queue. */
    private CompletableFuture<?> submitted = CompletableFuture.completedFuture(null);

    private Source(PeerId peer, EventLoop loop) {
      this.loop = loop;
      this.peer = peer;
    }
  }

  private record Batch(Packet packet, int bytes, CompletableFuture<Bytes> response) {}

  BatchQueue(
      BatchServer.Intake intake, Supplier<CompletionStage<Void>> whenSynced, Executor workers) {
    this.whenSynced = whenSynced;
    this.intake = intake;
    this.workers = workers;
  }

  /** Registers a stream. {@link #drop} must follow. */
  synchronized Source open(PeerId peer, EventLoop loop) {
    streams++;
    return new Source(peer, loop);
  }

  /** Returns the response to a batch. It fails if the batch is malformed. */
  CompletableFuture<Bytes> add(Source source, Packet packet, int messageBytes) {
    int bytes = messageBytes + SYMBOL_BYTES * packet.symbols().size();
    if (!memory.tryAcquire(source.peer, bytes)) {
      rejected.increment();
      return CompletableFuture.completedFuture(BatchMessages.encode(BatchMessages.Response.BUSY));
    }
    var batch = new Batch(packet, bytes, new CompletableFuture<>());
    synchronized (this) {
      if (source.waiting.isEmpty()) {
        turns.add(source);
      }
      source.waiting.add(batch);
      if (running == 0 && !isGathering && streams >= STREAMS_PER_MILLISECOND) {
        isGathering = true;
        source.loop.schedule(gatheringTime(), this::startGathered);
      }
    }
    startNext();
    return batch.response.thenCompose(response ->
        whenGathered(source.loop)
            .thenCompose(all -> whenSynced.get())
            .thenApply(synced -> response));
  }

  private synchronized Duration gatheringTime() {
    return Duration.ofMillis(Math.min(GATHERING_MILLIS_MAX, streams / STREAMS_PER_MILLISECOND));
  }

  /** Without this wait, a fast disk would be synced for every second or third merge. */
  private synchronized CompletableFuture<Void> whenGathered(EventLoop loop) {
    if (gathered.isDone() && streams >= STREAMS_PER_MILLISECOND) {
      var next = new CompletableFuture<Void>();
      loop.schedule(gatheringTime(), () -> next.complete(null));
      gathered = next;
    }
    return gathered;
  }

  /** Forgets the batches of a stream that have not started. */
  synchronized void drop(Source source) {
    streams--;
    source.waiting.forEach(batch -> memory.release(source.peer, batch.bytes));
    source.waiting.clear();
    turns.remove(source);
  }

  long countFinished() {
    return finished.sum();
  }

  long countRejected() {
    return rejected.sum();
  }

  private void startGathered() {
    synchronized (this) {
      isGathering = false;
    }
    for (int i = 0; i < RUNNING_MAX; i++) {
      startNext();
    }
  }

  private void startNext() {
    Source source;
    Batch batch;
    CompletableFuture<?> previous;
    var submitted = new CompletableFuture<Void>();
    synchronized (this) {
      if (isGathering || running == RUNNING_MAX || turns.isEmpty()) {
        return;
      }
      running++;
      source = turns.remove();
      batch = source.waiting.remove();
      if (!source.waiting.isEmpty()) {
        turns.add(source);
      }
      previous = source.submitted;
      source.submitted = submitted;
    }
    // Batches are unpacked in parallel and submitted in order, because a commit needs its parents.
    CompletableFuture<List<CommitBundle>> unpacked =
        CompletableFuture.completedFuture(batch.packet)
            .thenApplyAsync(BatchMessages::unpack, workers);
    CompletableFuture<CompletionStage<List<Receipt>>> merging =
        unpacked.thenCombineAsync(previous, (bundles, _) -> merge(source.peer, bundles), workers);
    merging.whenComplete((started, failure) -> submitted.complete(null));
    merging
        .thenCompose(Function.identity())
        .whenComplete((receipts, failure) -> finish(source, batch, receipts, failure));
  }

  /** Declines all commits after an error. The sender then learns it from the push of each. */
  private CompletionStage<List<Receipt>> merge(PeerId peer, List<CommitBundle> bundles) {
    return CompletableFuture.completedFuture(bundles)
        .thenCompose(all -> intake.receive(peer, all))
        .exceptionally(failure -> Collections.nCopies(bundles.size(), Receipt.DECLINED));
  }

  private void finish(
      Source source, Batch batch, @Nullable List<Receipt> receipts, @Nullable Throwable failure) {
    memory.release(source.peer, batch.bytes);
    synchronized (this) {
      running--;
    }
    Throwable cause = Causes.ofNullable(failure);
    if (receipts != null) {
      finished.increment();
      batch.response.complete(BatchMessages.encode(receipts));
    } else if (cause instanceof DefraException known && known.code() == ErrorCode.PEER_FAULT) {
      LOG.atDebug()
          .addKeyValue("Peer", source.peer)
          .addKeyValue("Error", known.getMessage())
          .log("A batch is malformed");
      batch.response.completeExceptionally(known);
    } else {
      rejected.increment(); // no worker was available
      batch.response.complete(BatchMessages.encode(BatchMessages.Response.BUSY));
    }
    startNext();
  }
}
