package io.defradb.fleet.service;

import io.defradb.fleet.FleetStatus;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.peer.Admission;
import io.defradb.fleet.peer.RejectedException;
import io.defradb.fleet.signed.JoinToken;
import io.defradb.libp2p.host.Host;
import io.defradb.logging.Loggers;
import io.defradb.replication.service.PeerNetwork;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Dials the hub of a token until it admits or rejects this node. Thread-safe and non-blocking. */
@SuppressWarnings("FutureReturnValueIgnored") // the result is passed on by a future
final class Joining {
  private static final Logger LOG = Loggers.get("fleet");
  private static final Duration DELAY_MIN = Duration.ofMillis(500);
  private static final Duration DELAY_MAX = Duration.ofSeconds(30);

  private final Host host;
  private final Admission admission;
  private final JoinToken token;
  private final RandomGenerator random;
  private final CompletableFuture<Void> admitted = new CompletableFuture<>();
  private volatile String problem = "the hub has not responded yet";

  Joining(Host host, Admission admission, JoinToken token, RandomGenerator random) {
    this.host = host;
    this.admission = admission;
    this.token = token;
    this.random = random;
  }

  /** Completes when the hub has admitted this node, and fails when it has rejected the token. */
  CompletableFuture<Void> admitted() {
    return admitted;
  }

  void start() {
    dial(DELAY_MIN);
  }

  /** Returns why the node is not a member yet. */
  String problem() {
    return problem;
  }

  /**
   * Dials without waiting for the end of the backoff. The next scheduled dial reports a failure.
   */
  void retry() {
    host.connect(token.hub()).thenRun(() -> dialled(null, DELAY_MIN));
  }

  private void dial(Duration delay) {
    if (!admitted.isDone()) {
      host.connect(token.hub()).whenComplete((connection, failure) -> dialled(failure, delay));
    }
  }

  private void dialled(@Nullable Throwable failure, Duration delay) {
    RejectedException rejection = admission.rejection().orElse(null);
    if (failure == null) {
      if (admitted.complete(null)) {
        LOG.atInfo().addKeyValue("Hub", token.hub().id()).log("Joined the fleet");
      }
    } else if (rejection != null) {
      problem = rejection.getMessage();
      LOG.atError().addKeyValue("Error", problem).log("Joining the fleet failed");
      admitted.completeExceptionally(rejection);
    } else if (!admitted.isDone()) {
      String cause = "the hub of the token cannot be reached: " + failure.getMessage();
      if (!cause.equals(problem)) {
        LOG.atWarn().addKeyValue("Error", cause).log("Joining the fleet is delayed");
      }
      problem = cause;
      host.loop()
          .schedule(
              delay.plusMillis(random.nextLong(delay.toMillis())).dividedBy(2),
              () -> dial(Collections.min(List.of(delay.multipliedBy(2), DELAY_MAX))));
    }
  }

  /** Returns the status of a node that is not a member yet. */
  FleetStatus status() {
    var report =
        new MemberReport(
            PeerNetwork.VERSION, 0, "", 0, Duration.ZERO, -1, 0, 0, 0, List.of(problem), List.of());
    var self =
        new MemberStatus(
            "",
            host.id().toString(),
            "",
            Map.of(),
            "",
            MemberStatus.State.SILENT,
            "",
            null,
            null,
            report);
    return new FleetStatus(
        "", token.fleetId().toHex(), "", 0, false, List.of(self), admission.countRejected());
  }
}
