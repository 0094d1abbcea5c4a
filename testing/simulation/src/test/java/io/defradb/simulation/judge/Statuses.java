package io.defradb.simulation.judge;

import io.defradb.db.account.Account;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Reason;
import io.defradb.document.DocId;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.MemberStatus;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.TakenByRestores;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.World;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Reads what the product tells an operator, and checks it when the world has settled. */
public record Statuses(World world) {
  private static Account account(Member member) {
    return member.node.replication().account();
  }

  /** Returns the number of documents in a running member's account. */
  long countUndelivered(Member member) {
    Account account = account(member);
    return account.pending() + account.entries().stream().mapToLong(AccountEntry::count).sum();
  }

  /** Returns whether a member's account has a document as withheld or lost, or may count it. */
  public boolean names(Member member, Type type, DocId docId) {
    return account(member).entries().stream()
        .filter(entry -> entry.collection().equals(type.name))
        .anyMatch(it -> it.samples().contains(docId.text()) || it.count() > it.samples().size());
  }

  /** Returns whether the status of every hub has a finding, problem or note with a word. */
  public boolean mentions(String word) {
    return world
        .hubs()
        .allMatch(hub ->
            hub.fleet().status().orElseThrow().members().stream()
                .flatMap(Statuses::texts)
                .anyMatch(text -> text.contains(word)));
  }

  /** Returns whether every hub shows a problem of a member with a document. */
  boolean hasProblem(Member member, DocId docId) {
    return world
        .hubs()
        .allMatch(hub ->
            world.operator.row(hub, member).map(MemberStatus::report).stream()
                .flatMap(report -> report.problems().stream())
                .anyMatch(problem -> problem.contains(docId.text())));
  }

  private static Stream<String> texts(MemberStatus row) {
    MemberReport report = row.report();
    return report == null
        ? row.findings().stream()
        : Stream.of(row.findings(), report.problems(), report.notes()).flatMap(List::stream);
  }

  boolean isOk(Member hub, Member member) {
    return world.operator.row(hub, member).filter(Statuses::isOk).isPresent();
  }

  private static boolean isOk(MemberStatus row) {
    return row.state() == MemberStatus.State.OK;
  }

  /** Returns a running member's own view, for a trace. */
  public String describe(Member member) {
    return member
        + " has "
        + account(member)
        + ", and shows "
        + (world.setup.isFleet
            ? world.operator.row(member, member).map(Statuses::describe).orElse("no row")
            : member.node.replication().status());
  }

  private static String describe(MemberStatus row) {
    MemberReport report = row.report();
    return row.state()
        + " "
        + row.findings()
        + " at '"
        + row.hub()
        + "' "
        + (report == null
            ? "without a report"
            : "with description %d%s, problems %s, notes %s"
                .formatted(
                    report.description(),
                    report.descriptionError(),
                    report.problems(),
                    report.notes()));
  }

  /** Returns whether all active members are connected, and have at least the hubs' description. */
  boolean areConnected() {
    return world.hubs().allMatch(hub -> world.active().allMatch(it -> isConnected(hub, it)));
  }

  private boolean isConnected(Member hub, Member member) {
    long description = hub.fleet().status().orElseThrow().description();
    return world
        .operator
        .row(hub, member)
        .filter(row -> row.state() != MemberStatus.State.SILENT && row.report() != null)
        .filter(row -> row.report().description() >= description)
        .isPresent();
  }

  /** Checks that no alarm is false, and that the hubs show each member as its account says. */
  void check(Verdict verdict) {
    for (Member member : world.active().toList()) {
      Account account = account(member);
      if (account.pending() > 0 && !verdict.isPendingAllowed(member)) {
        verdict.fail("a write stays pending", "%s", describe(member));
      }
      for (AccountEntry entry : account.entries()) {
        boolean isAllowed =
            entry.reason().equals(Reason.RESTORED_BACKLOG.label())
                ? isTakenByRestore(member, entry)
                : verdict.isAlarmAllowed(member, entry) || isGivenUp(entry);
        if (!isAllowed) {
          verdict.fail("an alarm is false", "%s has %s", member, entry);
        }
      }
    }
    if (world.setup.isFleet) {
      world.hubs().forEach(hub -> world.members().forEach(it -> checkRow(hub, it, verdict)));
    }
  }

  private void checkRow(Member hub, Member member, Verdict verdict) {
    MemberStatus row = world.operator.row(hub, member).orElse(null);
    String shown = hub + " shows " + member + " as " + (row == null ? "absent" : describe(row));
    if (!member.isActive()) {
      if (row != null && row.state() != MemberStatus.State.REVOKED) {
        verdict.fail("a revocation does not arrive", "%s", shown);
      }
    } else if (!isConnected(hub, member)) {
      verdict.fail("a member does not return", "%s; %s", shown, describe(member));
    } else if (!Set.copyOf(row.report().account().entries())
        .equals(Set.copyOf(account(member).entries()))) {
      verdict.fail("an account does not reach the hub", "%s; %s", shown, describe(member));
    } else if (isOk(row) && !account(member).isEmpty()) {
      verdict.fail("a member is ok despite its account", "%s; %s", shown, describe(member));
    } else if (!isOk(row) && account(member).isEmpty() && !verdict.isOutdated(member)) {
      verdict.fail("a member is not ok although its account is empty", "%s", shown);
    }
  }

  /**
   * Returns whether restores have taken an own commit of each named document, and a hub has lacked
   * one of these commits. Each restore can count a whole backlog, which may have partly arrived.
   */
  private boolean isTakenByRestore(Member member, AccountEntry entry) {
    long stored =
        member.everStored().stream()
            .filter(
                docId -> // the ledger has no writes of a sink's documents
                world.ledger.writes(docId).stream()
                        .allMatch(it -> it.type().name.equals(entry.collection())))
            .count();
    return entry.count() <= stored * member.taken.countRestores()
        && entry.samples().stream().allMatch(it -> member.taken.commits(it).findAny().isPresent())
        && entry.samples().stream().flatMap(member.taken::commits).anyMatch(this::wasLacking);
  }

  /** Returns whether a hub has been without a commit at some time since the restore. */
  private boolean wasLacking(TakenByRestores.Commit commit) {
    return world.ledger.wasErased(commit.docId())
        || world
            .members()
            .filter(it -> it.isHub)
            .anyMatch(hub ->
                hub.wasRestoredSince(commit.time())
                    || !hub.journal().has(commit.cid())
                    || hub.journal().arrival(commit.cid()).compareTo(commit.time()) >= 0);
  }

  /** A hub cannot know whether a revoked member's last reported backlog has arrived after all. */
  private boolean isGivenUp(AccountEntry entry) {
    return entry.reason().equals(Reason.REVOKED_BACKLOG.label())
        && world
            .members()
            .flatMap(it -> it.revocation().stream())
            .anyMatch(Member.Revocation::hadBacklog);
  }
}
