package io.defradb.replication.protocol.batch;

import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.pacing.FlowPacer;
import io.defradb.replication.protocol.compact.Packet;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.push.Receipt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Pushes commits to peers in batches. All batches to a peer share a stream, which is opened by the
 * first one and again after a failure. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures complete the returned stages
public final class BatchSender {
  /** Size of the blocks at which a batch is full. A larger commit is not sent in a batch. */
  private static final int FULL_BYTES = BatchMessages.BYTES_MAX / 4;

  private final Host host;
  private final FlowPacer pacer;
  private final Map<PeerId, CompletableFuture<SendingStream>> streams = new ConcurrentHashMap<>();

  public BatchSender(Host host, FlowPacer pacer) {
    this.host = host;
    this.pacer = pacer;
  }

  /**
   * Returns whether batches can be sent to a peer. Limited relays are excluded, because a batch
   * cannot continue on another connection.
   */
  public boolean reaches(PeerId peer) {
    return host.peers().protocols(peer).contains(BatchServer.PROTOCOL) && !host.isLimited(peer);
  }

  /**
   * Sends commits, and returns the receipt of each. It fails with PEER_TIMEOUT after {@code limit}
   * without progress, with BUSY, or with the errors of streams. Call it on a worker.
   */
  public List<CompletionStage<Receipt>> send(PeerId peer, List<PushLog> logs, Duration limit) {
    List<CompletionStage<Receipt>> receipts = new ArrayList<>();
    List<PushLog> batch = new ArrayList<>();
    var result = new CompletableFuture<List<Receipt>>();
    long bytes = 0;
    for (PushLog log : logs) {
      long size = log.blockBytes();
      if (size > FULL_BYTES) {
        receipts.add(CompletableFuture.completedFuture(Receipt.DECLINED));
        continue;
      }
      if (bytes >= FULL_BYTES || batch.size() == BatchMessages.COMMITS_MAX) {
        send(peer, batch, bytes, limit, result);
        batch = new ArrayList<>();
        result = new CompletableFuture<>();
        bytes = 0;
      }
      int index = batch.size();
      receipts.add(result.thenApply(all -> all.get(index)));
      batch.add(log);
      bytes += size;
    }
    if (!batch.isEmpty()) {
      send(peer, batch, bytes, limit, result);
    }
    return receipts;
  }

  private void send(
      PeerId peer,
      List<PushLog> logs,
      long blockBytes,
      Duration limit,
      CompletableFuture<List<Receipt>> result) {
    Packet packet = BatchMessages.pack(logs);
    for (PushLog log : logs) {
      pacer.sent(
          peer, log.collectionId(), 1 + packet.body().length() * log.blockBytes() / blockBytes);
    }
    var batch = new SendingStream.Batch(packet, logs.size(), limit, result);
    var opening = new CompletableFuture<SendingStream>();
    var queued = new CompletableFuture<SendingStream>();
    // Each batch waits for the one before it, so that an opening stream gets them in order.
    CompletableFuture<SendingStream> previous = streams.put(peer, queued);
    (previous == null ? opening : previous)
        .whenComplete((stream, failure) -> {
          if (stream == null) {
            streams.remove(peer, queued);
            result.completeExceptionally(failure);
            queued.completeExceptionally(failure);
          } else {
            stream.send(batch);
            queued.complete(stream);
          }
        });
    if (previous == null) {
      open(peer, opening);
    }
  }

  private void open(PeerId peer, CompletableFuture<SendingStream> opening) {
    host.open(peer, List.of(BatchServer.PROTOCOL))
        .whenComplete((stream, failure) -> {
          if (stream == null) {
            opening.completeExceptionally(failure);
          } else {
            var sending = new SendingStream(stream, () -> streams.remove(peer));
            stream.read(sending);
            opening.complete(sending);
          }
        });
  }
}
