package io.defradb.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Reason;
import io.defradb.fleet.FleetStatus;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.MemberStatus.State;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The page that Prometheus reads from a hub. */
class FleetMetricsTest {
  private static final MemberReport REPORT =
      new MemberReport(
          "0.2.0",
          3,
          "",
          40,
          Duration.ofSeconds(90),
          5_000,
          2,
          700,
          800,
          List.of(),
          List.of(),
          MemberAccount.EMPTY);

  private int statusCalls;

  private static MemberStatus member(String name, State state, @Nullable MemberReport report) {
    Instant contact = report == null ? null : Instant.ofEpochSecond(1_000);
    return new MemberStatus(
        name,
        "peer",
        "device",
        Map.of(),
        "main",
        state,
        "hub",
        contact,
        Instant.EPOCH,
        report,
        List.of());
  }

  private List<String> scrape(List<MemberStatus> members) {
    var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    registry
        .getPrometheusRegistry()
        .register(
            new FleetMetrics(() -> {
              statusCalls++;
              return Optional.of(new FleetStatus("farm", "id", "hub", 4, true, members, 9));
            }));
    return registry.scrape().lines().filter(line -> !line.startsWith("#")).toList();
  }

  @Test
  void givenAReport_whenScraped_thenEachFigureIsASeriesOfOneStatus() {
    assertThat(scrape(List.of(member("a", State.LAGGING, REPORT))))
        .contains(
            "defradb_fleet_description 4.0",
            "defradb_fleet_connections_rejected_total 9.0",
            "defradb_fleet_members{state=\"lagging\"} 1.0",
            "defradb_fleet_members{state=\"ok\"} 0.0",
            "defradb_fleet_member_state{member=\"a\",state=\"lagging\"} 1.0",
            "defradb_fleet_member_version{group=\"main\",member=\"a\",role=\"device\",version=\"0.2.0\"}"
                + " 1.0",
            "defradb_fleet_member_last_contact_seconds{member=\"a\"} 1000.0",
            "defradb_fleet_member_description{member=\"a\"} 3.0",
            "defradb_fleet_member_backlog{member=\"a\"} 40.0",
            "defradb_fleet_member_backlog_age_seconds{member=\"a\"} 90.0",
            "defradb_fleet_member_free_disk_bytes{member=\"a\"} 5000.0",
            "defradb_fleet_member_commits_rejected_total{member=\"a\"} 2.0",
            "defradb_fleet_member_sent_bytes_total{member=\"a\"} 700.0",
            "defradb_fleet_member_received_bytes_total{member=\"a\"} 800.0");
    assertThat(statusCalls).isOne();
  }

  @Test
  void givenMembersWithoutValidReports_whenScraped_thenThePageIsValidAndInventsNothing() {
    String version = "1\"} 1\nforged 1\n\ud800" + "x".repeat(10_000);
    var faulty =
        new MemberReport(
            version,
            1,
            "",
            0,
            Duration.ZERO,
            -1,
            -5,
            -5,
            -5,
            List.of(),
            List.of(),
            MemberAccount.EMPTY);

    List<String> page =
        scrape(
            List.of(
                member("faulty", State.OK, faulty),
                member("gone", State.REVOKED, REPORT),
                member("new", State.SILENT, null)));

    assertThat(page)
        .contains(
            "defradb_fleet_members{state=\"revoked\"} 1.0",
            "defradb_fleet_member_last_contact_seconds{member=\"new\"} 0.0",
            "defradb_fleet_member_sent_bytes_total{member=\"faulty\"} 0.0")
        .allMatch(line -> line.startsWith("defradb_fleet_") && line.length() < 200)
        .noneMatch(line -> line.contains("gone") || line.contains("free_disk"))
        .noneMatch(line -> line.contains("backlog{member=\"new\"}"));
  }

  @Test
  void givenTooManyMembers_whenScraped_thenAllAreCountedAndThoseInTroubleKeepTheirSeries() {
    var members = new ArrayList<MemberStatus>();
    for (int i = 0; i < FleetMetrics.MEMBERS_MAX; i++) {
      members.add(member("device-" + i, State.OK, REPORT));
    }
    members.add(member("last", State.SILENT, REPORT));

    List<String> page = scrape(members);

    assertThat(page)
        .contains("defradb_fleet_members{state=\"ok\"} 5000.0")
        .filteredOn(line -> line.startsWith("defradb_fleet_member_state"))
        .hasSize(FleetMetrics.MEMBERS_MAX)
        .contains("defradb_fleet_member_state{member=\"last\",state=\"silent\"} 1.0");
  }

  @Test
  void givenARevokedMemberWithARepeatedLoss_whenScraped_thenOnlyItsAccountHasSeries() {
    AccountEntry loss = AccountEntry.of(Reason.ERASED, "Part", 2, List.of());
    var account =
        new MemberAccount(
            List.of(loss, loss),
            List.of(),
            0,
            0,
            Duration.ZERO,
            "",
            List.of(),
            0,
            List.of(),
            false,
            List.of(),
            null,
            100);

    assertThat(
            scrape(
                List.of(member("gone", State.REVOKED, REPORT.with(List.of(), List.of(), account)))))
        .filteredOn(line -> line.contains("gone"))
        .containsExactlyInAnyOrder(
            "defradb_fleet_member_undelivered{collection=\"Part\",member=\"gone\",reason=\"erased\",state=\"lost\"} 4.0",
            "defradb_fleet_member_undelivered{collection=\"\",member=\"gone\",reason=\"\",state=\"withheld\"} 0.0");
  }
}
