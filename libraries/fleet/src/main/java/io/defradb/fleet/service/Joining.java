package io.defradb.fleet.service;

import io.defradb.fleet.FleetStatus;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.peer.HelloProtocol;
import io.defradb.fleet.peer.RejectedException;
import io.defradb.fleet.signed.JoinToken;
import io.defradb.libp2p.host.Host;
import io.defradb.logging.Loggers;
import io.defradb.replication.service.PeerNetwork;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Dials the hub of a token until it admits or rejects this node. Thread-safe and non-blocking. */
final class Joining {
  private static final Logger LOG = Loggers.get("fleet");
  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofMillis(500), Duration.ofSeconds(30));

  private final Host host;
  private final HelloProtocol hello;
  private final JoinToken token;
  private final Task dials;
  private final CompletableFuture<Void> admitted = new CompletableFuture<>();
  private volatile String problem = "the hub has not responded yet";

  Joining(Host host, HelloProtocol hello, JoinToken token, Scheduler scheduler) {
    this.host = host;
    this.hello = hello;
    this.token = token;
    this.dials = scheduler.task("Joining the fleet", BACKOFF, this::dial);
  }

  /** Completes when the hub has admitted this node, and fails when it has rejected the token. */
  CompletableFuture<Void> admitted() {
    return admitted;
  }

  /** Dials without waiting for the end of the backoff. */
  void dialNow() {
    dials.requestUrgently(Duration.ZERO);
  }

  /** Returns why the node is not a member yet. */
  String problem() {
    return problem;
  }

  private CompletionStage<Outcome> dial() {
    return admitted.isDone()
        ? Outcome.DONE.now()
        : host.connect(token.hub()).handle((connection, failure) -> dialled(failure));
  }

  private Outcome dialled(@Nullable Throwable failure) {
    RejectedException rejection = hello.rejection().orElse(null);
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
    }
    return admitted.isDone() ? Outcome.DONE : Outcome.RETRY;
  }

  /** Returns the status of a node that is not a member yet. */
  FleetStatus status() {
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
            report(PeerNetwork.VERSION, problem),
            List.of());
    return new FleetStatus(
        "", token.fleetId().toHex(), "", 0, false, List.of(self), hello.countRejected());
  }

  /** Returns the report of a node that no hub has admitted. */
  static MemberReport report(String version, String problem) {
    return new MemberReport(
        version,
        0,
        "",
        0,
        Duration.ZERO,
        -1,
        0,
        0,
        0,
        List.of(problem),
        List.of(),
        MemberAccount.EMPTY);
  }
}
