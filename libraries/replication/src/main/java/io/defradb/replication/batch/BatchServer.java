package io.defradb.replication.batch;

import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.pushlog.CommitBundle;
import io.defradb.replication.pushlog.Receipt;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/** Receives the batches that peers push. Thread-safe and non-blocking. */
public final class BatchServer {
  public static final String PROTOCOL = "/defradb-jvm/push-batch/1.0.0";

  /** A peer needs one stream. Those of its dead connections stay open for a while. */
  private static final int STREAMS_OF_PEER_MAX = 8;

  private final BatchQueue queue;
  private final Map<PeerId, Integer> open = new ConcurrentHashMap<>();

  /** Merges the commits of a batch. */
  @FunctionalInterface
  public interface Intake {
    /** Returns a receipt for each bundle. Called on a worker, in the order of a stream. */
    CompletionStage<List<Receipt>> receive(PeerId from, List<CommitBundle> bundles);
  }

  /** Registers the protocol with the host; create it before the host listens. */
  public BatchServer(Host host, Intake intake, Executor workers) {
    this.queue = new BatchQueue(intake, workers);
    host.handle(List.of(PROTOCOL), this::serve);
  }

  /** Returns the number of batches that were rejected because too many were waiting. */
  public long countOverloadRejections() {
    return queue.countRejected();
  }

  /** Returns whether a peer has a stream of batches open. */
  public boolean isReceivingFrom(PeerId peer) {
    return open.containsKey(peer);
  }

  private void release(PeerId peer) {
    open.computeIfPresent(peer, (any, count) -> count == 1 ? null : count - 1);
  }

  private void serve(Stream stream) {
    PeerId peer = stream.remotePeer();
    if (open.merge(peer, 1, Integer::sum) <= STREAMS_OF_PEER_MAX) {
      stream.read(new ReceivingStream(stream, queue, () -> release(peer)));
    } else {
      release(peer);
      stream.reset();
    }
  }
}
