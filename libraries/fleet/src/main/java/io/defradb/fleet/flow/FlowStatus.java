package io.defradb.fleet.flow;

import io.defradb.db.account.Account;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.libp2p.peer.PeerId;
import java.time.Duration;
import java.util.List;

/**
 * The state of a member's links to its hubs.
 *
 * @param connected the hubs to which a link is up
 * @param isCaughtUp whether a link is up, and all known changes of the linked hubs were received
 * @param isChecked whether a link is up, and everything that the linked hubs lack is in the account
 * @param account the accepted writes that are not delivered; pending are those that no hub has
 * @param rejectedCommits the member's own commits that a hub rejects
 * @param problems the current problems, which name hubs by their peer IDs
 * @param warnings the results of pushes that their author may not expect
 */
public record FlowStatus(
    List<PeerId> connected,
    boolean isCaughtUp,
    boolean isChecked,
    Account account,
    long rejectedCommits,
    List<SyncProblem> problems,
    List<SyncProblem> warnings) {
  /** Copies the lists. */
  public FlowStatus {
    connected = List.copyOf(connected);
    problems = List.copyOf(problems);
    warnings = List.copyOf(warnings);
  }

  /**
   * Returns the documents with changes that are pending, rejected or not shown; an estimate above
   * 10,000.
   */
  public long backlog() {
    return account.unconfirmed();
  }

  /** Returns how long the oldest change of the backlog has waited. */
  public Duration backlogAge() {
    return account.pendingAge();
  }
}
