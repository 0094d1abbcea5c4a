package io.defradb.libp2p.host;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.transport.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Runs the check of one connection by a {@link ConnectionGate}, and holds the streams that the peer
 * opens in the meantime. Used on the connection's event loop only.
 */
final class GateCheck {
  /** A peer that has finished its own check first opens a stream for each of its protocols. */
  private static final int HELD_MAX = 32;

  private final ConnectionGate gate;
  private final List<HostStream> held = new ArrayList<>();
  private final CompletableFuture<Void> verdict = new CompletableFuture<>();

  GateCheck(ConnectionGate gate) {
    this.gate = gate;
  }

  /** Starts the check. The stage completes on the connection's event loop. */
  CompletionStage<Void> start(HostConnection connection, Duration limit) {
    EventLoop loop = connection.loop();
    EventLoop.Timer late =
        loop.schedule(
            limit,
            () ->
                fail(
                    new DefraException(
                        ErrorCode.PEER_TIMEOUT, "the peer did not prove its membership in time")));
    CompletableFuture.completedFuture(connection)
        .thenCompose(gate::check)
        .whenCompleteAsync(
            (admitted, failure) -> {
              if (failure == null) {
                verdict.complete(null);
              } else {
                fail(Failures.unwrap(failure));
              }
            },
            loop);
    return verdict.whenComplete((admitted, failure) -> late.cancel());
  }

  void fail(DefraException cause) {
    verdict.completeExceptionally(cause);
  }

  /** Holds or resets a stream unless its protocol is open. Returns whether it did. */
  boolean hold(HostStream stream) {
    if (gate.isOpen(stream.protocol())) {
      return false;
    }
    if (held.size() < HELD_MAX) {
      held.add(stream);
    } else {
      stream.reset();
    }
    return true;
  }

  List<HostStream> held() {
    return held;
  }
}
