package io.defradb.fleet.service;

import io.defradb.db.account.Notice;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.fleet.flow.FlowStatus;
import io.defradb.fleet.peer.RejectedException;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.host.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Tells an application how far its database has joined a fleet and applied the description.
 * Thread-safe.
 */
public final class MemberProgress {
  private final FleetMember member;

  MemberProgress(FleetMember member) {
    this.member = member;
  }

  /** Sets the listener that is called when the progress may have changed. It must not block. */
  public void onChange(Runnable listener) {
    member.onUpdate(listener);
    member.flows.onChange(listener);
  }

  /** Applies the stored description on the calling thread. */
  public void applyStored() {
    member.follower.follow();
  }

  /** Dials the hubs and retries what has failed, without a backoff. Does not block. */
  public void retry() {
    member.unfinishedJoin().ifPresent(Joining::dialNow);
    member.flows.retry();
  }

  /** Throws {@code FORBIDDEN} if a hub has rejected the token, or has revoked this member. */
  public void requireNotRejected() {
    RejectedException rejection = member.hello.rejection().orElse(null);
    if (rejection != null && (rejection.isRevocation() || member.unfinishedJoin().isPresent())) {
      throw rejection;
    }
  }

  /** Requests a hub's records, and returns the condition that its description has arrived. */
  public BooleanSupplier refreshRecords(Connection hub) {
    return member.exchange.refresh(hub);
  }

  /** Returns whether the newest known description is in effect, and fits this member. */
  public boolean isDescribed() {
    return member.unfinishedJoin().isEmpty()
        && state()
            .filter(state ->
                member.follower.hasFollowed(state) && member.reporter.ownProblems(state).isEmpty())
            .isPresent();
  }

  /** Returns whether the hub lacks overdue changes of another hub for this member. */
  public boolean isHubBehind() {
    return member.reporter.hubDelay().isPresent();
  }

  /** Returns the problems of the membership, followed by those of the flows. */
  public List<SyncProblem> problems(FlowStatus flows) {
    List<SyncProblem> problems = new ArrayList<>();
    member
        .unfinishedJoin()
        .ifPresent(attempt -> problems.add(own(Notice.NOT_JOINED, attempt.problem())));
    String error = member.follower.progress().error();
    if (!error.isEmpty()) {
      problems.add(own(Notice.DESCRIPTION_FAILED, "cannot apply " + error));
    }
    state()
        .map(member.reporter::ownProblems)
        .orElse(List.of())
        .forEach(text -> problems.add(own(Notice.MEMBERSHIP, text)));
    problems.addAll(withHubNames(flows.problems()));
    member.reporter.hubDelay().ifPresent(text -> problems.add(own(Notice.HUB_BEHIND, text)));
    return problems;
  }

  /** Returns the notes of the applied description, followed by the warnings of the flows. */
  public List<SyncProblem> warnings(FlowStatus flows) {
    List<SyncProblem> warnings = new ArrayList<>();
    member
        .follower
        .progress()
        .notes()
        .forEach(note -> warnings.add(own(Notice.DESCRIPTION_NOTE, note)));
    state()
        .map(member.reporter.notices::notes)
        .orElse(List.of())
        .forEach(note -> warnings.add(own(Notice.MEMBERSHIP, note)));
    warnings.addAll(withHubNames(flows.warnings()));
    return warnings;
  }

  private List<SyncProblem> withHubNames(List<SyncProblem> problems) {
    return state()
        .map(state -> problems.stream().map(each -> Reporter.withHubName(state, each)).toList())
        .orElse(problems);
  }

  private SyncProblem own(Notice cause, String message) {
    String name =
        state()
            .flatMap(FleetState::member)
            .map(Member::name)
            .orElse(member.membership.host().id().toString());
    return new SyncProblem(name, cause.label(), "", "", message);
  }

  private Optional<FleetState> state() {
    return member.membership.records().state();
  }
}
