package io.defradb.fleet.service;

import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.MemberStatus.State;
import io.defradb.fleet.state.FleetState;
import io.defradb.replication.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Judges a member by its report. It is the only place that decides whether a member is ok.
 *
 * @param report as a status shows it: without what is acknowledged, and with a sentence for each
 *     entry and warning of its account
 * @param findings see {@link MemberStatus#findings}
 */
record Health(State state, @Nullable MemberReport report, List<String> findings) {
  /**
   * Judges a member that is neither revoked nor cloned.
   *
   * @param report {@code null} if the member has never reported
   * @param acknowledged the IDs of the entries and warnings that are not shown
   * @param delays what else is overdue, a sentence each
   */
  static Health of(
      FleetState state,
      boolean isConnected,
      @Nullable MemberReport report,
      Set<String> acknowledged,
      List<String> delays) {
    if (report == null) {
      return isConnected
          ? new Health(State.LAGGING, null, List.of("it has not reported yet"))
          : new Health(State.SILENT, null, List.of());
    }
    MemberAccount account = report.account();
    MemberReport shown = shown(report, account.without(acknowledged));
    List<String> findings = new ArrayList<>();
    if (isConnected) {
      findings.addAll(delays);
      if (MemberAccount.isOverdue(account.behind())) {
        findings.add(
            "it has not received all changes of its hub for over a minute, or since its start or a change of its flows");
      }
    }
    boolean isLagging =
        !findings.isEmpty()
            || report.description() < Math.max(1, state.descriptionNumber())
            || MemberAccount.isOverdue(report.backlogAge());
    State summary;
    if (!isConnected) {
      summary = State.SILENT;
    } else if (!shown.descriptionError().isEmpty() || !shown.problems().isEmpty()) {
      summary = State.FAILING;
    } else if (isLagging) {
      summary = State.LAGGING;
    } else {
      summary = State.OK;
    }
    return new Health(summary, shown, findings);
  }

  private static MemberReport shown(MemberReport report, MemberAccount account) {
    List<String> problems = new ArrayList<>();
    account.entries().forEach(entry -> problems.add("[" + entry.id() + "] " + entry.text()));
    omitted(account.omittedEntries(), "entries of withheld or lost writes")
        .ifPresent(problems::add);
    problems.addAll(report.problems());
    List<String> notes = new ArrayList<>(report.notes());
    account.warnings().forEach(warning -> notes.add("[" + warning.id() + "] " + warning.text()));
    omitted(account.omittedWarnings(), "warnings").ifPresent(notes::add);
    return report.with(problems, notes, account);
  }

  private static Optional<String> omitted(long count, String what) {
    return count == 0
        ? Optional.empty()
        : Optional.of(
            "further "
                + what
                + ": "
                + count
                + "; `defradb client p2p account` on the member lists them");
  }

  /**
   * Judges a listed peer, which sends no reports.
   *
   * @param pushProblems the problems of this hub's replicator to it, if it has one
   */
  static Health ofListed(boolean isConnected, List<Problem> pushProblems) {
    List<String> findings = new ArrayList<>();
    findings.add(
        "it is a listed peer and sends no reports"
            + (isConnected ? "" : ", and it is not connected to this hub")
            + "; `defradb client p2p compare` shows whether it has the same documents");
    pushProblems.forEach(problem -> findings.add(problem.text()));
    boolean isFailing = pushProblems.stream().anyMatch(it -> !it.cause().isHarmless());
    return new Health(isFailing ? State.FAILING : State.UNKNOWN, null, findings);
  }
}
