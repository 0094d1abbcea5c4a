package io.defradb.replication.protocol.batch;

import io.defradb.db.log.ByteSource;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.Check;
import io.defradb.replication.protocol.push.BundleIntake.CommitBundle;
import io.defradb.replication.protocol.push.Receipt;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Receives the batches that peers push. Thread-safe and non-blocking. */
public final class BatchServer implements ProtocolServer.OfStreams<PeerId, ByteSource> {
  public static final String PROTOCOL = "/defradb-jvm/push-batch/1.0.0";

  /** A peer needs one stream. Those of its dead connections stay open for a while. */
  static final Protocol<PeerId, ByteSource> DESCRIPTOR =
      new Protocol<>(
          Protocol.Transport.STREAM,
          PROTOCOL,
          new Protocol.Limits(BatchMessages.BYTES_MAX, 0, 8),
          message -> new ByteSource(message.unsafeArray()),
          Check.ADMISSION);

  private final BatchQueue queue;
  private final Map<PeerId, Integer> open = new ConcurrentHashMap<>();

  /** Merges the commits of a batch. */
  @FunctionalInterface
  public interface Intake {
    /** Returns a receipt for each bundle. Called on a worker, in the order of a stream. */
    CompletionStage<List<Receipt>> receive(PeerId from, List<CommitBundle> bundles);
  }

  /** Creates a server. Each response waits for {@code whenSynced}, because the sender moves on. */
  public BatchServer(Intake intake, Supplier<CompletionStage<Void>> whenSynced, Executor workers) {
    this.queue = new BatchQueue(intake, whenSynced, workers);
  }

  /** Returns the number of batches that were rejected because too many were waiting. */
  public long countOverloadRejections() {
    return queue.countRejected();
  }

  /** Returns whether a peer has a stream of batches open. */
  public boolean isReceivingFrom(PeerId peer) {
    return open.containsKey(peer);
  }

  @Override
  public Protocol<PeerId, ByteSource> protocol() {
    return DESCRIPTOR;
  }

  @Override
  public CompletionStage<?> serve(PeerId peer, Stream stream) {
    var ended = new CompletableFuture<Void>();
    open.merge(peer, 1, Integer::sum);
    stream.read(new ReceivingStream(stream, queue, () -> ended.complete(null)));
    return ended.thenRun(
        () -> open.computeIfPresent(peer, (_, count) -> count == 1 ? null : count - 1));
  }
}
