package io.defradb.fleet.flow;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.LogPosition;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.changes.CheckResult;
import io.defradb.replication.gate.changes.Checkpoints;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.job.reconcile.Answer;
import io.defradb.replication.job.reconcile.Occasion;
import io.defradb.replication.job.reconcile.Question;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.protocol.pull.PullClient;
import io.defradb.replication.service.LinkServices;
import io.defradb.schedule.TaskScope;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Stores from time to time which commits a hub has, to limit the next {@link DeliveryCheck}. A hub
 * also stores {@link Checkpoints}, from which a device learns what the other hubs have. Used in its
 * scope only, after the check.
 */
final class Confirmations {

  private static final int FAR_AHEAD_ENTRIES = 10_000;

  private final LinkServices services;
  private final Supplier<FlowPlan> plan;
  private final Database database;
  private final TaskScope scope;
  private final PullClient client;
  private final PeerId hub;

  /** Whether a hub has yet to confirm the current run of the other hub. */
  private boolean isFirst;

  Confirmations(
      LinkServices services, Supplier<FlowPlan> plan, TaskScope scope, Connection connection) {
    this.services = services;
    this.plan = plan;
    this.database = services.database();
    this.scope = scope;
    this.client = new PullClient(connection);
    this.hub = connection.remotePeer();
    services.reconcilers().add(hub, Question.CONFIRMATION, scope, this::confirm);
    this.isFirst = plan.get().linksAll();
  }

  /** Schedules a confirmation, because the log has grown. */
  void changed() {
    services
        .reconcilers()
        .note(hub, isFirst || isFarAhead() ? Occasion.FAR_AHEAD : Occasion.UNCONFIRMED);
  }

  /** Returns whether the check after a restart would have to name many commits. */
  private boolean isFarAhead() {
    return services.database().read(it -> it.log().newestSeq())
            - HubRecord.load(database, hub).confirmed()
        > FAR_AHEAD_ENTRIES;
  }

  private Answer confirm() {
    HubRecord last = HubRecord.load(database, hub);
    try (Transaction transaction = services.database().begin(true)) {
      var progress = new PushProgress(transaction, hub);
      Map<String, String> filters = progress.filters();
      long seq = filters.isEmpty() ? last.checked() : progress.acknowledgedSeq();
      boolean isHub = plan.get().linksAll();
      if (seq > last.confirmed() || (isFirst && seq == last.confirmed())) {
        // An unconfirmed document can lack commits before the acknowledged entry.
        Bytes checkpoint =
            isHub && progress.countUnconfirmed() == 0
                ? LogPosition.after(seq, transaction.log())
                : Bytes.EMPTY;
        boolean asksForCopies = !isHub && plan.get().hubs().size() > 1;
        scope.after(
            client.check(
                asksForCopies
                    ? new PullRequest.Check(
                        last.position(), List.of(), List.copyOf(filters.keySet()))
                    : PullRequest.Check.EMPTY),
            result -> store(result, filters, last.confirmed(), seq, checkpoint));
      }
      isFirst = false;
      if (!progress.isBehind()) {
        return Answer.NOTHING;
      }
      return isFarAhead() ? Answer.MORE : Answer.OPEN;
    }
  }

  /** Stores a confirmation up to {@code seq}, unless the filters have changed meanwhile. */
  private void store(
      CheckResult result, Map<String, String> filters, long previous, long seq, Bytes checkpoint) {
    if (services.database().read(it -> new PushProgress(it, hub).filters()).equals(filters)) {
      HubRecord.load(database, hub).withConfirmed(result.position(), seq).store(database, hub);
      storeCopies(result, previous);
      if (!checkpoint.isEmpty()) {
        Checkpoints.add(services.database(), hub, covered(filters), checkpoint, result);
      }
    }
  }

  /** Returns the collections that are pushed without a filter. */
  private static List<String> covered(Map<String, String> filters) {
    return filters.keySet().stream()
        .filter(id -> Sharing.UNFILTERED.equals(filters.get(id)))
        .toList();
  }

  /** Extends an earlier confirmation to the hubs that have since got its commits from this hub. */
  private void storeCopies(CheckResult result, long seq) {
    for (CheckResult.Copy copy : result.copies()) {
      for (PeerAddresses other : plan.get().hubs()) {
        if (other.id().toString().equals(copy.hub())) {
          HubRecord known = HubRecord.load(database, other.id());
          if (seq > known.confirmed()) {
            known.withConfirmed(copy.position(), seq).store(database, other.id());
          }
        }
      }
    }
  }
}
