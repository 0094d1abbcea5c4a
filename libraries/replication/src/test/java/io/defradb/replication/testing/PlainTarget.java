package io.defradb.replication.testing;

import io.defradb.acp.Principal;
import io.defradb.db.account.Notice;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.OpenRules;
import io.defradb.replication.gate.Views;
import io.defradb.replication.gate.pacing.FlowPacer;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.replication.job.replicator.FilterCompiler;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.job.replicator.PushTarget;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.push.Receipt;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A peer without batches, problem reports, rate limits or an identity. */
public interface PlainTarget extends PushTarget {
  @Override
  default CompletionStage<Boolean> hasApplied(PeerId peer, PushLog log, Duration limit) {
    return CompletableFuture.completedFuture(false);
  }

  @Override
  default CompletionStage<List<Problem>> unapplied(PeerId peer, String collectionId) {
    return CompletableFuture.completedFuture(List.of());
  }

  @Override
  default boolean takesBatches(PeerId peer) {
    return false;
  }

  @Override
  default List<CompletionStage<Receipt>> pushAll(PeerId peer, List<PushLog> logs, Duration limit) {
    return Collections.nCopies(logs.size(), CompletableFuture.completedFuture(Receipt.DECLINED));
  }

  @Override
  default FlowPacer pacer() {
    return new FlowPacer(() -> FlowSettings.DEFAULT, () -> 0);
  }

  @Override
  default Views views() {
    return new Views(
        "",
        () -> OpenRules.DEFAULT,
        new Scopes(FilterCompiler.UNSUPPORTED::compile),
        PushProgress::new);
  }

  @Override
  default CompletionStage<?> connect(PeerId peer) {
    return CompletableFuture.completedFuture(peer);
  }

  @Override
  default CompletionStage<Principal> identity(PeerId peer) {
    return CompletableFuture.completedFuture(Principal.ANONYMOUS);
  }

  @Override
  default boolean mayRepeatLost(long seq) {
    return false;
  }

  @Override
  default CompletionStage<Optional<Instant>> unmarkedUntil(PeerId peer, String collectionId) {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  @Override
  default void warn(Notice cause, String collection, DocId docId, String detail) {}
}
