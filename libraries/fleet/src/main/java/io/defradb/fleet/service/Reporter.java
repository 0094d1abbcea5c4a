package io.defradb.fleet.service;

import io.defradb.db.account.Notice;
import io.defradb.db.merge.Rejections;
import io.defradb.db.retention.RetentionSummary;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.flow.FlowStatus;
import io.defradb.fleet.flow.Flows;
import io.defradb.fleet.hub.RegisteredDevice;
import io.defradb.fleet.mqtt.MqttIntake;
import io.defradb.fleet.peer.Membership;
import io.defradb.fleet.peer.RecordExchange;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetState;
import io.defradb.fleet.state.FleetStore;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.service.LinkServices;
import io.defradb.replication.service.PeerNetwork;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Reports this member's state to its hub: at once when it has changed, and otherwise rarely,
 * because devices may pay for each byte. Thread-safe; its methods read the store.
 */
final class Reporter {
  private static final Duration HEARTBEAT = Duration.ofMinutes(5);

  /** A connected member whose report is older has missed two heartbeats. */
  static final Duration STALE_AGE = HEARTBEAT.plus(HEARTBEAT).plusMinutes(1);

  /** The interval while changes flow, or while counts and notes change. */
  private static final Duration BUSY_INTERVAL = Duration.ofSeconds(30);

  /** A member with a backlog whose report is older has missed the next one. */
  private static final Duration BUSY_STALE_AGE = BUSY_INTERVAL.plusSeconds(10);

  /** After this time a report is computed again, because the time alone can cause a note. */
  private static final Duration SETTLED_TIME = Duration.ofSeconds(25);

  /** A younger backlog is no news. */
  private static final Duration STALLED_AGE = Duration.ofSeconds(4);

  /** The time in which a link to a hub follows a new connection. */
  private static final Duration LINK_TIME = Duration.ofSeconds(10);

  /** A change of the room by this many points is news, because an alert reads the last report. */
  private static final int ROOM_STEP_PERCENT = 5;

  private static final String REPAIR =
      "; to restore it, restart this member, or apply the file at it if it is a hub. After a drop, also run `defradb fleet check --repair`";

  private final Membership membership;
  private final LinkServices links;
  private final LocalNode node;
  private final Flows flows;
  private final DescriptionFollower follower;
  private final RecordExchange exchange;
  private final RestoredAccount restored;
  private final SuppliedNeighbours neighbours;
  final MembershipNotices notices;
  final FailedTasks tasks;

  /** {@code null} if this member cannot subscribe to a broker. */
  volatile @Nullable MqttIntake intake;

  private final AtomicBoolean isRequested = new AtomicBoolean();
  private @Nullable MemberReport sent;
  private List<Connection> receivers = List.of();
  private long sentNanos;
  private Duration heartbeat = HEARTBEAT;
  private volatile @Nullable Settled settled;

  /** The {@link #signs} and the time of the last report, if it was uneventful. */
  private record Settled(List<Object> signs, long nanos) {}

  Reporter(
      Membership membership,
      LinkServices links,
      LocalNode node,
      Flows flows,
      DescriptionFollower follower,
      RecordExchange exchange,
      RestoredAccount restored,
      MembershipNotices notices) {
    this.notices = notices;
    this.membership = membership;
    this.links = links;
    this.node = node;
    this.flows = flows;
    this.follower = follower;
    this.exchange = exchange;
    this.restored = restored;
    neighbours = new SuppliedNeighbours(new FleetStore(links.database()), flows);
    tasks = new FailedTasks(links.host().loop()::nanoTime);
    tasks.watch(links.scheduler().failures());
  }

  MemberReport current(FleetState state) {
    FlowStatus status = flows.status();
    List<String> problems = new ArrayList<>(ownProblems(state));
    links.database().storeFailure().map(Reporter::describe).ifPresent(problems::add);
    follower.deviations(state).forEach(it -> problems.add(it + REPAIR));
    tasks.poll();
    tasks.problem().ifPresent(problems::add);
    mqttProblem(state).ifPresent(problems::add);
    List<String> waiting = new ArrayList<>();
    // Only hubs are scraped, so the room is what pages for a device that can store nothing.
    int room = !state.isHub() && links.database().storeFailure().isPresent() ? 0 : 100;
    for (RetentionSummary summary : links.retention().summaries()) {
      room = Math.min(room, summary.roomPercent());
      if (!summary.fullCause().isEmpty()) {
        problems.add(summary.collection() + ": " + summary.fullCause());
      }
      if (!summary.awaitedKeeper().isEmpty()) {
        waiting.add(summary.collection() + ": " + summary.awaitedKeeper());
      }
    }
    links.retention().expiryPause().ifPresent(problems::add);
    problems.addAll(sentences(state, linkProblems(status)));
    DescriptionFollower.Progress progress = follower.progress();
    List<String> notes = new ArrayList<>(notices.notes(state));
    notes.addAll(progress.notes());
    notes.addAll(waiting);
    if (room > 0 && !status.connected().isEmpty()) { // otherwise a problem names the cause
      links
          .retention()
          .confirmationObstacles()
          .forEach(
              (name, cause) -> notes.add(name + ": new documents await a confirmation: " + cause));
    }
    notes.addAll(sentences(state, status.warnings()));
    tasks.note().ifPresent(notes::add);
    Optional.ofNullable(intake)
        .ifPresent(it -> it.status().warnings().forEach(warning -> notes.add("MQTT: " + warning)));
    for (Rejections.Rejection rejection : links.rejectedWrites()) {
      notes.add(
          "Rejected a commit from "
              + name(state, PeerId.parse(rejection.peerId()))
              + ": "
              + rejection.reason());
    }
    return new MemberReport(
        PeerNetwork.VERSION,
        progress.number(),
        progress.error(),
        status.backlog(),
        status.backlogAge(),
        node.freeDiskBytes().getAsLong(),
        status.rejectedCommits() + links.countRejectedCommits(),
        links.host().traffic().sentBytes(),
        links.host().traffic().receivedBytes(),
        problems,
        notes,
        account(state, status, room));
  }

  private Optional<String> mqttProblem(FleetState state) {
    MqttIntake running = intake;
    return running == null
        ? state
            .mqtt()
            .map(_ ->
                "it stores no MQTT messages, because only a node with the library defradb-mqtt can subscribe")
        : Optional.of(running.status().problem())
            .filter(it -> !it.isEmpty())
            .map(it -> "MQTT: " + it);
  }

  /** On a device, returns why its hub lacks overdue changes for it. Does not block. */
  Optional<String> hubDelay() {
    return flows.connectedHub().flatMap(exchange::delayAt);
  }

  /** Returns a sentence without figures, because each change of a problem causes a report. */
  private static String describe(ErrorCode storeFailure) {
    return switch (storeFailure) {
      case STORAGE_FULL -> "its disk is full, so it rejects all writes";
      case CORRUPT -> "its store is corrupt; see its log";
      default -> "its store has failed; see its log";
    };
  }

  /**
   * Omits the failed dials of a hub that has just connected, because a report precedes the link.
   */
  private List<SyncProblem> linkProblems(FlowStatus status) {
    Instant recently = membership.clock().instant().minus(LINK_TIME);
    List<SyncProblem> problems = new ArrayList<>(status.problems());
    problems.removeIf(problem ->
        problem.cause().equals(Notice.UNREACHABLE.label())
            && membership
                .presence(PeerId.parse(problem.peer()))
                .filter(presence -> presence.since().isAfter(recently))
                .isPresent());
    return problems;
  }

  private MemberAccount account(FleetState state, FlowStatus status, int roomPercent) {
    List<PeerId> hubsBehind =
        MemberAccount.isOverdue(status.backlogAge()) ? flows.hubsBehind() : List.of();
    return new MemberAccount(
        status.account().entries(),
        links.warnings(),
        0,
        0,
        flows.behind().truncatedTo(ChronoUnit.SECONDS),
        source(state),
        hubsBehind.stream().map(PeerId::toString).toList(),
        status.account().acknowledgedWithheld(),
        status.account().pendingByCollection(),
        !status.isChecked(),
        neighbours.find(state),
        null,
        roomPercent);
  }

  private String source(FleetState state) {
    return state.isHub() || state.charter().hubs().size() < 2
        ? ""
        : flows
            .connectedHub()
            .flatMap(state.charter()::hub)
            .map(Charter.CharterHub::name)
            .orElse("");
  }

  /** Returns one sentence for each kind of problem, so that no kind crowds out another. */
  private static List<String> sentences(FleetState state, List<SyncProblem> problems) {
    Map<List<String>, List<SyncProblem>> kinds = new LinkedHashMap<>();
    for (SyncProblem problem : problems) {
      String subject = problem.docId().isEmpty() ? problem.message() : problem.collection();
      kinds
          .computeIfAbsent(
              List.of(problem.peer(), problem.cause(), subject), _ -> new ArrayList<>())
          .add(problem);
    }
    return kinds.values().stream()
        .map(same ->
            withHubName(state, same.getFirst())
                + (same.size() == 1 ? "" : " (and at least " + (same.size() - 1) + " more)"))
        .toList();
  }

  String name(FleetState state, PeerId peer) {
    return state
        .listed(peer)
        .or(() -> membership.registry().find(peer).map(RegisteredDevice::member))
        .map(Member::name)
        .orElse(peer.toString());
  }

  /** Replaces the peer ID of a problem's hub with its name. */
  static SyncProblem withHubName(FleetState state, SyncProblem problem) {
    String name =
        state.charter().hubs().stream()
            .filter(hub -> hub.peer().toString().equals(problem.peer()))
            .map(Charter.CharterHub::name)
            .findFirst()
            .orElse(problem.peer());
    return new SyncProblem(
        name, problem.cause(), problem.collection(), problem.docId(), problem.message());
  }

  /** Returns the reasons why the fleet's records do not fit this member. */
  List<String> ownProblems(FleetState state) {
    List<String> problems = new ArrayList<>(notices.problems(state));
    if (!state.isHub()) {
      state
          .member()
          .flatMap(
              self -> state.description().map(each -> each.problems(self.role(), self.labels())))
          .ifPresent(problems::addAll);
    }
    state.member().ifPresent(self -> addOwnProblems(state, self, problems));
    return problems;
  }

  private void addOwnProblems(FleetState state, Member self, List<String> problems) {
    if (!self.did().equals(node.did())) {
      problems.add(
          "the node's identity is not the identity of its certificate; join with a new token");
    }
    Optional<String> group = state.group(self);
    if (group.isPresent() && state.hubsOf(group.get()).isEmpty()) {
      problems.add("no hub of the group " + group.get() + " has joined the fleet");
    }
  }

  /** Lets the next call of {@link #report} send a report. Does not block. */
  void makeDue() {
    isRequested.set(true);
  }

  /** Sends a report if there is news, or if a hub has connected. */
  synchronized void report(FleetState state) {
    tasks.poll();
    List<Connection> hubs =
        FlowPlans.otherHubs(state)
            .flatMap(hub -> membership.host().connections(hub.id()).stream())
            .toList();
    settled = null;
    if (hubs.isEmpty()) {
      return;
    }
    List<Object> signs = signs();
    MemberReport report = current(state);
    long now = membership.host().loop().nanoTime();
    if (isUneventful(report) && state.mqtt().isEmpty()) { // a broker can fail without a sign
      settled = new Settled(signs, now);
    }
    if (isRequested.getAndSet(false)
        || sent == null
        || !receivers.containsAll(hubs)
        || isDue(sent, report, Duration.ofNanos(now - sentNanos))) {
      MqttIntake running = intake;
      boolean rejects =
          report.account().entries().stream()
              .anyMatch(it -> it.reason().equals(Notice.MQTT_REJECTED.label()));
      exchange.samples.offer(running != null && rejects ? running.samples() : List.of());
      MemberReport marked = restored.mark(report);
      sent = report;
      sentNanos = now;
      heartbeat = links.scheduler().vary(HEARTBEAT);
      receivers = hubs;
      hubs.stream()
          .map(Connection::remotePeer)
          .distinct()
          .forEach(hub -> exchange.report(hub, marked));
    }
  }

  private boolean isUneventful(MemberReport report) {
    return sent != null
        && sent.notes().equals(report.notes())
        && outline(sent).equals(outline(report))
        && report.problems().isEmpty()
        && report.descriptionError().isEmpty()
        && report.backlog() == 0;
  }

  /** Returns the values in memory whose changes can change a report. */
  private List<Object> signs() {
    tasks.poll();
    return List.of(
        links.database().commitCount(),
        links.database().storeFailure(),
        tasks.problem(),
        links.countRejectedCommits());
  }

  /**
   * Returns whether a recent report had no backlog, problem or news, and nothing has happened
   * since. Does not read the store.
   */
  boolean isSettled() {
    Settled last = settled;
    return last != null
        && membership.host().loop().nanoTime() - last.nanos < SETTLED_TIME.toNanos()
        && flows.isCurrent()
        && last.signs.equals(signs());
  }

  private boolean isDue(MemberReport last, MemberReport next, Duration since) {
    MemberAccount before = last.account();
    MemberAccount now = next.account();
    boolean hasNews =
        last.description() != next.description()
            || !last.descriptionError().equals(next.descriptionError())
            || !last.problems().equals(next.problems())
            || last.rejectedCommits() != next.rejectedCommits()
            || isStalled(last) != isStalled(next)
            || (!last.hasDelivered() && next.hasDelivered())
            || Math.abs(before.roomPercent() - now.roomPercent()) >= ROOM_STEP_PERCENT
            || !outline(last).equals(outline(next));
    boolean isBusy =
        next.backlog() > 0
            || MemberAccount.isOverdue(now.behind())
            || !last.notes().equals(next.notes())
            || !before.ids().equals(now.ids());
    return hasNews || since.compareTo(isBusy ? BUSY_INTERVAL : heartbeat) >= 0;
  }

  /** Returns the parts of an account that decide the member's state, without their counts. */
  private static List<Object> outline(MemberReport report) {
    MemberAccount account = report.account();
    return List.of(
        account.entries().stream()
            .map(it -> List.of(it.reason(), it.collection(), it.acknowledgedSeq()))
            .toList(),
        MemberAccount.isOverdue(report.backlogAge()),
        MemberAccount.isOverdue(account.behind()),
        account.source(),
        account.hubsBehind(),
        account.revokedNeighbours());
  }

  /**
   * Returns whether a report is too old to show that its member is ok. A backlog keeps ageing while
   * the reports that are due do not arrive, as over a connection that has broken unnoticed.
   */
  static boolean isStale(@Nullable MemberReport report, Duration age) {
    return age.compareTo(STALE_AGE) > 0
        || (report != null
            && isStalled(report)
            && age.compareTo(BUSY_STALE_AGE) > 0
            && MemberAccount.isOverdue(report.backlogAge().plus(age)));
  }

  static boolean isStalled(MemberReport report) {
    return report.backlogAge().compareTo(STALLED_AGE) >= 0;
  }
}
