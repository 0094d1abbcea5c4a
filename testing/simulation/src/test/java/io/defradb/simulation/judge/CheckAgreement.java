package io.defradb.simulation.judge;

import io.defradb.db.account.Reason;
import io.defradb.document.DocId;
import io.defradb.fleet.FleetCheck;
import io.defradb.replication.CheckReport;
import io.defradb.replication.CheckReport.Unverified.Cause;
import io.defradb.simulation.world.Applications;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Violation;
import io.defradb.simulation.world.World;
import io.defradb.simulation.world.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Runs {@code fleet check} in a settled world. It must report each write that is missing within a
 * flow, and no document of which everything has arrived. It may be unable to verify what a hub has
 * forgotten. It must report a listed hub that has died and was not replaced.
 */
record CheckAgreement(World world, Verdict verdict) {
  private static final String RULE = "fleet check disagrees with the judge";

  void require() {
    FleetCheck first = checkPatiently();
    FleetCheck check = hasMissedMove(first) ? checkAfterSelfChecks() : first;
    List<String> absent = new ArrayList<>(world.setup.hubs);
    world.hubs().forEach(it -> absent.remove(it.name));
    if (!check.absentHubs().equals(absent)) {
      throw new Violation(RULE, "it names " + check.absentHubs() + " as absent, and not " + absent);
    }
    check.comparisons().forEach(this::requireJustified);
    verdict.missing().stream()
        .filter(write -> isWithinFlow(write) && !isReleased(write))
        .forEach(write -> requireReported(write, check));
  }

  private FleetCheck check() {
    Member hub = world.hubs().findFirst().orElseThrow();
    var request = new FleetCheck.Request(List.of(), Map.of(), List.of(), false, 100);
    FleetCheck check = world.await(hub.fleet().check(request)).join();
    world.trace.remark("fleet check at %s finds %s", hub, check.result());
    return check;
  }

  /** Repeats the check once for each member whose comparison is interrupted. */
  private FleetCheck checkPatiently() {
    Set<String> excused = new HashSet<>();
    FleetCheck check = check();
    while (excused.addAll(interrupted(check))) {
      world.run(Duration.ofSeconds(10));
      check = check();
    }
    return check;
  }

  /**
   * Returns whether a member lacks changes of a moved document. A returned commit leaves such a
   * copy until the member's next check of its own, for which the verdict does not always wait.
   */
  private boolean hasMissedMove(FleetCheck check) {
    return check.comparisons().stream()
        .flatMap(it -> it.report().findings().stream())
        .filter(it -> it.kind() == CheckReport.Kind.DIFFERENT)
        .filter(it -> it.lacking() == CheckReport.Side.HERE)
        .anyMatch(it -> world.ledger.sites(new DocId(it.docId())).size() > 1);
  }

  private FleetCheck checkAfterSelfChecks() {
    world.run(Duration.ofMinutes(1));
    return checkPatiently();
  }

  /** A device returns to its preferred hub at any time, and then closes the other connection. */
  private static List<String> interrupted(FleetCheck check) {
    return check.comparisons().stream()
        .filter(it -> isInterrupted(it.report()))
        .map(FleetCheck.Comparison::member)
        .toList();
  }

  private static boolean isInterrupted(CheckReport report) {
    return report.unverified().stream()
        .anyMatch(it -> it.cause() == Cause.FAILED || it.cause() == Cause.SILENT);
  }

  private void requireJustified(FleetCheck.Comparison comparison) {
    CheckReport report = comparison.report();
    // Expired markers only limit the extent of a check, also beside a true difference.
    boolean isExtent =
        world.setup.areHubsForgetting
            || (!report.unverified().isEmpty()
                && report.unverified().stream()
                    .allMatch(it -> it.cause() == Cause.EXPIRED_MARKERS));
    boolean isJustified =
        report.findings().stream()
                .filter(it -> it.kind() != CheckReport.Kind.UNVERIFIED || !isExtent)
                .filter(it ->
                    it.kind() != CheckReport.Kind.LOST
                        || !verdict.isKeeperAlarmAllowed(comparison.member(), it.docId()))
                .allMatch(finding -> verdict.isAlarmAllowed(report.collection(), finding.docId()))
            && (report.unverified().isEmpty() || verdict.isAnyAlarmAllowed() || isExtent);
    if (!isJustified && comparison.result() != FleetCheck.Result.EQUAL) {
      throw new Violation(RULE, "it reports " + comparison);
    }
  }

  private static boolean isWithinFlow(Write write) {
    Member author = write.author();
    return !author.isHub
        && Applications.mayWrite(author, write.type(), write.site())
        && author
            .copy(write.docId())
            .map(copy -> Applications.mayWrite(author, write.type(), copy.site()))
            .orElse(true);
  }

  /**
   * Returns whether the author has given up the marker of a lost write, so that an older state can
   * return. No member holds anything of that write, and only the account still has it.
   */
  private static boolean isReleased(Write write) {
    Member author = write.author();
    return !author.holds(write)
        && !author.evictedCommits(write.type(), write.docId()).contains(write.cid())
        && author.node.replication().account().entries().stream()
            .filter(entry -> entry.reason().equals(Reason.KEEPER_LOST.label()))
            .anyMatch(entry ->
                entry.samples().contains(write.docId().text())
                    || entry.count() > entry.samples().size());
  }

  private static void requireReported(Write write, FleetCheck check) {
    List<FleetCheck.Comparison> comparisons =
        check.comparisons().stream()
            .filter(it -> it.member().equals(write.author().name))
            .filter(it -> it.report().collection().equals(write.type().name))
            .toList();
    if (comparisons.stream().allMatch(it -> it.result() == FleetCheck.Result.EQUAL)) {
      throw new Violation(RULE, "it misses " + write + " in " + comparisons);
    }
  }
}
