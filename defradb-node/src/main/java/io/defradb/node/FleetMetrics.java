package io.defradb.node;

import io.defradb.error.DefraException;
import io.defradb.fleet.FleetStatus;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.MemberStatus.State;
import io.defradb.telemetry.MetricNames;
import io.defradb.text.Quantities;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Converts the status of a fleet to Prometheus metrics at each scrape. It keeps no meters between
 * scrapes, so the series of a revoked member end at once, except those of its withheld and lost
 * writes.
 */
final class FleetMetrics implements MultiCollector {
  /** The number of members with series of their own. Members that need attention come first. */
  static final int MEMBERS_MAX = 5_000;

  private static final int VERSION_LENGTH_MAX = 64;

  private final Supplier<Optional<FleetStatus>> status;

  FleetMetrics(Supplier<Optional<FleetStatus>> status) {
    this.status = status;
  }

  @Override
  public MetricSnapshots collect() {
    var scrape = new Scrape();
    status.get().ifPresent(scrape::add);
    return scrape.snapshots();
  }

  /** Collects the values of one scrape. */
  private static final class Scrape extends ScrapedValues {
    void add(FleetStatus fleet) {
      List<MemberStatus> members = fleet.members();
      gauge(MetricNames.FLEET_DESCRIPTION, Labels.EMPTY, fleet.description());
      counter(MetricNames.FLEET_CONNECTIONS_REJECTED, Labels.EMPTY, fleet.rejectedConnections());
      for (State state : State.values()) {
        long count = members.stream().filter(member -> member.state() == state).count();
        gauge(MetricNames.FLEET_MEMBERS, label(state), count);
      }
      Set<String> names = new HashSet<>(); // a repeated series would fail the whole scrape
      members.stream()
          .filter(member -> member.state() != State.REVOKED || hasUndelivered(member))
          .sorted(
              Comparator.comparing((MemberStatus member) -> !hasUndelivered(member))
                  .thenComparing(member -> member.state() == State.OK)
                  .thenComparing(MemberStatus::state))
          .limit(MEMBERS_MAX)
          .filter(member -> names.add(member.name()))
          .forEach(this::add);
    }

    private static boolean hasUndelivered(MemberStatus member) {
      return account(member).filter(MemberAccount::hasUndelivered).isPresent();
    }

    private static Optional<MemberAccount> account(MemberStatus member) {
      return Optional.ofNullable(member.report()).map(MemberReport::account);
    }

    private void add(MemberStatus member) {
      Labels name = Labels.of(MetricNames.MEMBER, member.name());
      account(member)
          .map(account -> AccountMetrics.entries(account.entries()))
          .orElse(Map.of())
          .forEach(
              (labels, count) -> gauge(MetricNames.MEMBER_UNDELIVERED, name.merge(labels), count));
      if (member.state() != State.REVOKED) {
        addFigures(name, member);
        account(member).ifPresent(account -> addFigures(name, account));
      }
    }

    private void addFigures(Labels name, MemberAccount account) {
      gauge(MetricNames.MEMBER_ROOM, name, account.roomPercent());
      gauge(MetricNames.MEMBER_BEHIND, name, account.behind().toSeconds());
      AccountMetrics.warnings(account.warnings())
          .forEach(
              (labels, count) -> gauge(MetricNames.MEMBER_WARNINGS, name.merge(labels), count));
    }

    private void addFigures(Labels name, MemberStatus member) {
      MemberReport report = member.report();
      Instant contact = member.lastContact();
      String version = report == null ? "" : printable(report.version());
      Labels info = Labels.of("role", member.role(), "group", member.group(), "version", version);
      gauge(MetricNames.MEMBER_VERSION, name.merge(info), 1);
      gauge(MetricNames.MEMBER_OFFLINE, name, allowedOffline(member).toSeconds());
      gauge(MetricNames.MEMBER_STATE, name.merge(label(member.state())), 1);
      if (contact != null || member.state() != State.UNKNOWN) { // another hub may have contact
        gauge(MetricNames.MEMBER_CONTACT, name, contact == null ? 0 : contact.getEpochSecond());
      }
      if (report != null) {
        gauge(MetricNames.MEMBER_DESCRIPTION, name, report.description());
        gauge(MetricNames.MEMBER_BACKLOG, name, report.backlog());
        gauge(MetricNames.MEMBER_BACKLOG_AGE, name, report.backlogAge().toSeconds());
        if (report.freeDiskBytes() >= 0) {
          gauge(MetricNames.MEMBER_FREE_DISK, name, report.freeDiskBytes());
        }
        counter(MetricNames.MEMBER_COMMITS_REJECTED, name, report.rejectedCommits());
        counter(MetricNames.MEMBER_SENT, name, report.sentBytes());
        counter(MetricNames.MEMBER_RECEIVED, name, report.receivedBytes());
      }
    }

    private static Duration allowedOffline(MemberStatus member) {
      try {
        return Quantities.parseAge(member.labels().getOrDefault("offline", "0s"));
      } catch (DefraException otherMeaning) {
        return Duration.ZERO;
      }
    }

    private static Labels label(State state) {
      return Labels.of("state", state.name().toLowerCase(Locale.ROOT));
    }

    private static String printable(String version) {
      return version
          .substring(0, Math.min(version.length(), VERSION_LENGTH_MAX))
          .replaceAll("[^ -~]", "?");
    }
  }
}
