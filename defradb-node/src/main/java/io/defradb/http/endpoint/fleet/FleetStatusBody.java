package io.defradb.http.endpoint.fleet;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.ALWAYS;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.defradb.db.account.Account;
import io.defradb.fleet.FleetStatus;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.MemberStatus;
import io.defradb.http.endpoint.p2p.AccountBody;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The status of a fleet, as the HTTP API shows it. Times are truncated to seconds. */
record FleetStatusBody(
    String name,
    String id,
    String self,
    long description,
    boolean hasKey,
    long rejectedConnections,
    Instant time,
    List<Member> members) {
  static FleetStatusBody of(FleetStatus status, Instant now) {
    return new FleetStatusBody(
        status.name(),
        status.id(),
        status.self(),
        status.description(),
        status.hasKey(),
        status.rejectedConnections(),
        now.truncatedTo(ChronoUnit.SECONDS),
        status.members().stream().map(Member::of).toList());
  }

  record Member(
      String name,
      String peerId,
      String role,
      Map<String, String> labels,
      String group,
      MemberStatus.State state,
      String hub,
      @JsonInclude(ALWAYS) @Nullable Instant lastContact,
      @JsonInclude(ALWAYS) @Nullable Instant certificateExpiry,
      List<String> findings,
      @JsonInclude(ALWAYS) @Nullable Report report) {
    static Member of(MemberStatus member) {
      return new Member(
          member.name(),
          member.peerId(),
          member.role(),
          new TreeMap<>(member.labels()),
          member.group(),
          member.state(),
          member.hub(),
          seconds(member.lastContact()),
          seconds(member.certificateExpiry()),
          member.findings(),
          member.report() == null ? null : Report.of(member.report()));
    }

    private static @Nullable Instant seconds(@Nullable Instant time) {
      return time == null ? null : time.truncatedTo(ChronoUnit.SECONDS);
    }
  }

  record Report(
      String version,
      long description,
      String descriptionError,
      long backlog,
      long backlogAgeSeconds,
      @JsonInclude(ALWAYS) @Nullable Long freeDiskBytes,
      long rejectedCommits,
      long sentBytes,
      long receivedBytes,
      List<String> problems,
      List<String> notes,
      ReportedAccount account) {
    static Report of(MemberReport report) {
      return new Report(
          report.version(),
          report.description(),
          report.descriptionError(),
          report.backlog(),
          report.backlogAge().toSeconds(),
          report.freeDiskBytes() < 0 ? null : report.freeDiskBytes(),
          report.rejectedCommits(),
          report.sentBytes(),
          report.receivedBytes(),
          report.problems(),
          report.notes(),
          ReportedAccount.of(report));
    }
  }

  record ReportedAccount(
      @JsonUnwrapped AccountBody account,
      long omittedEntries,
      long omittedWarnings,
      long behindSeconds) {
    static ReportedAccount of(MemberReport report) {
      MemberAccount part = report.account();
      var account =
          new Account(
              report.backlog(),
              report.backlogAge(),
              part.pending(),
              part.entries(),
              part.acknowledgedWithheld());
      return new ReportedAccount(
          AccountBody.of(account, part.warnings()),
          part.omittedEntries(),
          part.omittedWarnings(),
          part.behind().toSeconds());
    }
  }
}
