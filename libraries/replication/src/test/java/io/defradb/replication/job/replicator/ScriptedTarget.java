package io.defradb.replication.job.replicator;

import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Problem;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.testing.PlainTarget;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A peer of this project whose response to each push is set by a test. */
record ScriptedTarget(Function<PushLog, CompletionStage<Void>> answers) implements PlainTarget {
  static CompletionStage<Void> acknowledged() {
    return CompletableFuture.completedFuture(null);
  }

  /** The peer is connected and rejects the push. */
  static CompletionStage<Void> refused() {
    return CompletableFuture.failedFuture(
        new DefraException(ErrorCode.COLLECTION_NOT_FOUND, "collection not found"));
  }

  @Override
  public CompletionStage<List<Problem>> push(PeerId peer, PushLog log, Duration limit) {
    return answers.apply(log).thenApply(done -> List.of());
  }

  @Override
  public CompletionStage<Void> stage(
      PeerId peer, PushLog log, Collection<Cid> last, Duration limit) {
    return answers.apply(log);
  }

  @Override
  public CompletionStage<Void> merge(PeerId peer, PushLog log, Duration limit) {
    return answers.apply(log);
  }

  @Override
  public CompletionStage<Map<DocId, List<Cid>>> heads(PeerId peer, Collection<DocId> docIds) {
    return CompletableFuture.completedFuture(Map.of());
  }

  @Override
  public CompletionStage<Void> awaitIdentified(PeerId peer) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public boolean takesBlocks(PeerId peer) {
    return true;
  }
}
