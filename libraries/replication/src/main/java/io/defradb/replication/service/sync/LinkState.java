package io.defradb.replication.service.sync;

import io.defradb.document.DocId;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.logging.Loggers;
import io.defradb.replication.job.follow.PeerProblems;
import io.defradb.schedule.SerialTasks;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/**
 * The progress of a link, which it publishes to the application's threads. The application requests
 * a numbered round, and the link completes it when it has everything that the peer had after the
 * request. Thread-safe.
 */
final class LinkState {
  private static final Logger LOG = Loggers.get("net");

  /** Wakes the link's thread. */
  final Signal signal = new Signal();

  /** Runs the steps of the link that need no thread. */
  final SerialTasks tasks;

  final PeerProblems problems;
  private final Signal changes;
  private final AtomicLong requested = new AtomicLong(1);
  private volatile long completed;
  private volatile Report report = new Report(false, false, List.of(), List.of(), Set.of());

  /**
   * The result of the link's last step.
   *
   * @param isCaughtUp whether all known changes of the peer were received
   * @param unmerged documents that a Go node has acknowledged without showing them yet
   */
  record Report(
      boolean isConnected,
      boolean isCaughtUp,
      List<SyncProblem> problems,
      List<SyncProblem> warnings,
      Set<DocId> unmerged) {}

  LinkState(String name, SyncContext context) {
    this.tasks = new SerialTasks(context.links().scheduler());
    this.problems = new PeerProblems(name);
    this.changes = context.changes();
  }

  long requestRound() {
    long round = requested.incrementAndGet();
    signal.raise();
    return round;
  }

  long requestedRound() {
    return requested.get();
  }

  boolean isCompleted(long round) {
    return completed >= round;
  }

  void complete(long round) {
    completed = round;
    changes.raise();
  }

  /**
   * Waits until the time has passed, a condition holds, or a round after {@code round} is
   * requested.
   */
  void pause(long round, Duration time, BooleanSupplier isOver) throws InterruptedException {
    signal.await(() -> requestedRound() > round || isOver.getAsBoolean(), time);
  }

  Report report() {
    return report;
  }

  /** Publishes a report, and logs the first problem of each new cause. */
  void publish(Report next) {
    Set<String> causes = new HashSet<>();
    report.problems.forEach(problem -> causes.add(problem.cause()));
    for (SyncProblem problem : next.problems) {
      if (causes.add(problem.cause())) {
        LOG.atWarn()
            .addKeyValue("Peer", problems.peer())
            .addKeyValue("Cause", problem.cause())
            .addKeyValue("Error", problem.message())
            .log("Sync with a peer has a problem");
      }
    }
    report = next;
    changes.raise();
  }

  /** Publishes that changes of the peer are being received. */
  void publishReceiving() {
    publish(new Report(true, false, report.problems, report.warnings, report.unmerged));
  }
}
