package io.defradb.fleet.flow;

import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.changes.CheckResult;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.job.account.Accounting;
import io.defradb.replication.job.reconcile.Answer;
import io.defradb.replication.job.reconcile.Occasion;
import io.defradb.replication.job.reconcile.Question;
import io.defradb.replication.job.reconcile.Reconcilers;
import io.defradb.replication.protocol.pull.PullClient;
import io.defradb.replication.service.LinkServices;
import io.defradb.schedule.TaskScope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Asks a hub for the commits that count as withheld since a flow has changed. The hub has such a
 * commit if its acknowledgement was lost, or came after the change. It also asks for the commits of
 * cut documents, whose history may no longer show that they were within the flow. A deleted
 * document is no longer withheld if the hub lacks its creation. Used in its scope only.
 */
final class WithheldCheck {

  /** The first question can overtake a push, so a second one follows later. */
  private static final int QUESTIONS_MAX = 2;

  private final Accounting accounting;
  private final TaskScope scope;
  private final PullClient client;
  private final Runnable onChange;
  private final Reconcilers reconcilers;
  private final PeerId hub;

  /** How many checks have found each withheld commit since the last request. */
  private final Map<Cid, Long> checks = new HashMap<>();

  WithheldCheck(LinkServices services, TaskScope scope, Connection connection, Runnable onChange) {
    this.accounting = services.accounting();
    this.reconcilers = services.reconcilers();
    this.hub = connection.remotePeer();
    this.scope = scope;
    this.client = new PullClient(connection);
    this.onChange = onChange;
    reconcilers.add(hub, Question.WITHHELD, scope, this::ask);
  }

  /** Schedules a check, because the connection is new or the plan may have changed. */
  void request() {
    checks.clear();
    changed();
  }

  /** Schedules a check of further commits, because the log has grown. */
  void changed() {
    reconcilers.note(hub, Occasion.FLOWS_OR_LOG_CHANGED);
  }

  private Answer ask() {
    List<Cid> uncertain = accounting.possiblyDelivered(PullRequest.COMMITS_MAX);
    checks.keySet().retainAll(Set.copyOf(uncertain));
    List<Cid> commits =
        uncertain.stream()
            .filter(cid -> checks.merge(cid, 1L, Long::sum) <= QUESTIONS_MAX)
            .toList();
    if (!commits.isEmpty()) {
      scope.after(
          client.check(new PullRequest.Check(Bytes.EMPTY, commits)),
          result -> settle(commits, result));
    }
    return commits.isEmpty() ? Answer.NOTHING : Answer.OPEN;
  }

  private void settle(List<Cid> commits, CheckResult result) {
    List<Cid> settled = new ArrayList<>();
    Set<Cid> lacking = new HashSet<>();
    for (int i = 0; i < commits.size(); i++) {
      Cid commit = commits.get(i);
      if (result.present().get(i)) {
        settled.add(commit);
      } else if (checks.getOrDefault(commit, 0L) >= QUESTIONS_MAX) {
        lacking.add(commit);
      }
    }
    settled.addAll(accounting.needlessDeletions(lacking));
    if (!settled.isEmpty()) {
      accounting.confirm(settled);
      onChange.run();
      request(); // further documents take their places
    }
  }
}
