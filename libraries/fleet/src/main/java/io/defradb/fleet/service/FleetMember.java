package io.defradb.fleet.service;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.FleetStatus;
import io.defradb.fleet.check.CheckRun;
import io.defradb.fleet.flow.Flows;
import io.defradb.fleet.hub.Enrolment;
import io.defradb.fleet.hub.HistoryRecorder;
import io.defradb.fleet.hub.RootKey;
import io.defradb.fleet.mqtt.MqttIntake;
import io.defradb.fleet.peer.HelloProtocol;
import io.defradb.fleet.peer.Membership;
import io.defradb.fleet.peer.RecordExchange;
import io.defradb.fleet.rollout.Rollout;
import io.defradb.fleet.signed.JoinToken;
import io.defradb.fleet.state.FleetRecords;
import io.defradb.fleet.state.FleetState;
import io.defradb.fleet.state.FleetStore;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.logging.Loggers;
import io.defradb.replication.service.LinkServices;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Task;
import io.defradb.schedule.Workers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Creates the parts of a member on a node's replication services, and runs them. They stay idle
 * until the node founds or joins a fleet. Thread-safe.
 */
final class FleetMember implements ConnectionListener, AutoCloseable {
  private static final Logger LOG = Loggers.get("fleet");
  private static final Duration TICK = Duration.ofSeconds(5);

  final LocalNode node;
  final Membership membership;
  final RootKey rootKey;
  final Enrolment enrolment;
  final Rollout rollout;
  final HistoryRecorder histories;
  final Flows flows;
  final DescriptionFollower follower;
  final Displacements displacements;
  final HelloProtocol hello;
  final Rejoining rejoining;
  final RecordExchange exchange;
  final Reporter reporter;
  final LinkServices links;
  private final MemberAcknowledgements acknowledgements;
  private final RestoredAccount restored;
  private final StatusView view;
  private final ReportRefresh refresh;
  private final LateContacts lateContacts;
  private final HubVisits visits;
  private final PartitionIndexes partitions;
  private final HubOutageLog outages = new HubOutageLog();
  private final AtomicBoolean isActive = new AtomicBoolean();
  private final Task updates;
  private final Task ticks;
  private final Task groupChecks;
  private final CompletableFuture<Void> described = new CompletableFuture<>();
  private volatile @Nullable Joining joining;
  private volatile Runnable onUpdate = () -> {};
  private volatile boolean isStarted;

  FleetMember(
      LocalNode node,
      LinkServices links,
      FleetStore store,
      Membership membership,
      Rollout rollout,
      HistoryRecorder histories) {
    FleetRecords records = membership.records();
    this.node = node;
    this.links = links;
    this.membership = membership;
    this.rollout = rollout;
    this.histories = histories;
    rootKey = new RootKey(records, node.fleetKeys(), links.random());
    enrolment =
        new Enrolment(
            records, store, membership.registry(), rootKey, links.clock(), links.random());
    flows = new Flows(links, this::queueUpdate);
    follower = new DescriptionFollower(records, store, links, flows, rollout);
    restored = new RestoredAccount(store, links.accounting());
    hello =
        new HelloProtocol(
            membership,
            enrolment,
            restored,
            links.protocols().contributed(),
            links.random().nextLong());
    links.accounting().followRevocation(hello::isSelfRevoked);
    exchange = new RecordExchange(membership, links.scheduler());
    displacements = new Displacements(records, store, rollout);
    rejoining = new Rejoining(membership, store, hello, node.identity(), links.scheduler());
    reporter =
        new Reporter(
            membership,
            links,
            node,
            flows,
            follower,
            exchange,
            restored,
            new MembershipNotices(displacements, rejoining, enrolment));
    view = new StatusView(membership, hello, rootKey, reporter, links);
    acknowledgements = new MemberAcknowledgements(membership, exchange, links);
    refresh = new ReportRefresh(membership, exchange);
    lateContacts = new LateContacts(membership, links);
    partitions = new PartitionIndexes(links);
    visits = new HubVisits(links.host(), flows, links.scheduler());
    updates =
        links
            .scheduler()
            .task(
                Workers.Lane.REPORTS,
                "Following the fleet's description",
                Backoff.LOCAL,
                this::update);
    ticks =
        links
            .scheduler()
            .periodic(Workers.Lane.REPORTS, "Checking the fleet's connections", TICK, this::tick);
    var otherGroups = new OtherGroupWrites(links, membership.registry());
    links.database().useGroupRouting(() -> asHub().flatMap(otherGroups::routing));
    groupChecks =
        links
            .scheduler()
            .task(
                Workers.Lane.REPORTS,
                "Looking for writes to other groups",
                Backoff.intervals(List.of(TICK)),
                () -> {
                  asHub().ifPresent(otherGroups::update);
                  return Outcome.DONE.now();
                });
    links.onSigners(signers -> asHub().ifPresent(state -> notifySuccessors(state, signers)));
    records.setArbiter(displacements);
    records.onChange(this::recordsChanged);
    exchange.onReportRequest(() -> {
      flows.connectedHub().ifPresent(links::fetchInherited);
      reporter.makeDue();
      queueUpdate();
    });
    exchange.onAcknowledgement(ids -> {
      links.acknowledge(ids);
      queueUpdate();
    });
    membership.assignments().register();
    if (records.state().isPresent()) {
      activate();
    }
  }

  /** Returns whether the node is a member, or is joining. */
  boolean isActive() {
    return isActive.get();
  }

  /** Closes the node to strangers. Idempotent. */
  void activate() {
    if (isActive.compareAndSet(false, true)) {
      links.protocols().serve(exchange);
      links.protocols().serve(hello);
      links.host().listen(exchange);
      hello.guard();
      links.host().listen(this);
      hello.recheck();
      if (isStarted) {
        ticks.request(TICK);
      }
    }
  }

  /** Prepares to redeem a token at {@link #start}; see {@link FleetServices#join}. */
  CompletionStage<Void> join(JoinToken token) {
    hello.joinWith(token, node.identity());
    var attempt = new Joining(links.host(), hello, token, links.scheduler());
    joining = attempt;
    activate();
    return attempt
        .admitted()
        .thenRunAsync(() -> rejoining.remember(token), links.workers())
        .thenCompose(admitted -> described);
  }

  void start() {
    isStarted = true;
    asHub().ifPresent(lateContacts::examine);
    hello.admitDevicesAfter(
        asHub().stream()
            .flatMap(FlowPlans::otherHubs)
            .map(hub -> exchange.catchUp(hub).toCompletableFuture())
            .toList());
    if (isActive()) {
      Optional.ofNullable(joining).ifPresent(Joining::dialNow);
      rejoining.start();
      queueUpdate();
      ticks.request(TICK);
    }
  }

  /** Sets the listener that is called after changes of the records, and periodically. */
  void onUpdate(Runnable listener) {
    onUpdate = listener;
  }

  private Optional<FleetState> asHub() {
    return membership.records().state().filter(FleetState::isHub);
  }

  /**
   * Asks a device for a report when commits of a revoked device with its name arrive late, usually
   * from another hub. The device then fetches them.
   */
  private void notifySuccessors(FleetState state, Set<String> signers) {
    signers.stream()
        .flatMap(signer -> membership.registry().findSigner(signer).stream())
        .filter(signer -> state.isRevoked(signer.peer()))
        .flatMap(signer -> membership.registry().named(signer.name()))
        .forEach(successor -> exchange.requestReport(successor.peer()));
  }

  private void recordsChanged() {
    asHub().ifPresent(lateContacts::examine);
    hello.recheck();
    exchange.update();
    queueUpdate();
  }

  @Override
  public void connected(Connection connection) {
    if (membership
        .records()
        .state()
        .filter(state -> state.isHub(connection.remotePeer()))
        .isPresent()) {
      queueUpdate();
      if (!connection.isOutbound()) { // a hub that is back need not wait for the end of a backoff
        flows.retry();
      }
    }
  }

  private void queueUpdate() {
    if (isStarted) {
      updates.request();
    }
  }

  private CompletionStage<Outcome> update() {
    try {
      histories.record();
      follower.follow();
      if (membership.records().state().flatMap(FleetState::mqtt).isPresent()) {
        Optional.ofNullable(reporter.intake).ifPresent(MqttIntake::noteSource);
      }
      DescriptionFollower.Progress progress = follower.progress();
      if (progress.number() > 0 || !progress.error().isEmpty()) {
        described.complete(null);
      }
    } finally {
      publish(); // the hubs must learn of a store that fails
    }
    return Outcome.DONE.now();
  }

  private void publish() {
    onUpdate.run();
    membership.records().state().ifPresent(reporter::report);
  }

  private Set<String> unreachableHubs(FleetState state) {
    if (!state.isHub()) {
      boolean isConnected =
          state.charter().hubs().stream()
              .anyMatch(it -> membership.sessions().isConnected(it.peer()));
      return isConnected ? Set.of() : Set.of("all");
    }
    return FlowPlans.otherHubs(state)
        .filter(hub -> !membership.sessions().isConnected(hub.id()))
        .map(hub -> reporter.name(state, hub.id()))
        .collect(Collectors.toSet());
  }

  private void tick() {
    hello.recheck();
    membership.records().state().map(this::unreachableHubs).ifPresent(outages::poll);
    Optional<FleetState> asHub = asHub();
    asHub.ifPresent(state -> exchange.watchCongestion());
    asHub.ifPresent(state -> exchange.setDelays(new HubDelays(state, membership, null)::ofDevice));
    exchange.update();
    restored.subtractReturned();
    if (asHub.isEmpty() && updates.isIdle() && reporter.isSettled()) {
      onUpdate.run();
      return;
    }
    membership.records().save();
    membership.registry().save();
    membership
        .records()
        .state()
        .filter(state -> state.member().isPresent())
        .ifPresent(visits::poll);
    asHub.ifPresent(acknowledgements::deliver);
    asHub.ifPresent(refresh::poll);
    asHub.ifPresent(state -> new RevokedBacklogs(this, state).endArrived());
    asHub.flatMap(FleetState::description).ifPresent(partitions::prepare);
    asHub.ifPresent(state -> groupChecks.request());
    if (!updates.isIdle()) { // a change of the schema can take minutes
      publish();
    }
    queueUpdate();
  }

  /** Returns the attempt to join, unless it has succeeded. */
  Optional<Joining> unfinishedJoin() {
    return Optional.ofNullable(joining)
        .filter(attempt -> attempt.admitted().state() != Future.State.SUCCESS);
  }

  /** See {@link Fleet#acknowledge}. */
  void acknowledge(FleetState state, String name, Set<String> ids) {
    acknowledgements.acknowledge(state, view.read(state), name, ids);
  }

  Optional<FleetStatus> status() {
    return unfinishedJoin()
        .map(Joining::status)
        .or(() -> membership.records().state().map(view::read));
  }

  CompletableFuture<FleetCheck> check(FleetCheck.Request request) {
    FleetState state = membership.records().require();
    if (state.description().isEmpty()) {
      throw new DefraException(
          ErrorCode.UNAVAILABLE, "this node has not received the fleet's description yet");
    }
    return new CheckRun(links, state, view.read(state).members(), flows.connectedHub(), request)
        .start();
  }

  @Override
  public void close() {
    updates.close();
    ticks.close();
    groupChecks.close();
    lateContacts.close();
    rejoining.close();
    Optional.ofNullable(joining).ifPresent(attempt -> attempt.admitted().cancel(false));
    flows.close();
    try {
      histories.record();
      membership.registry().save();
    } catch (DefraException failure) {
      LOG.atWarn()
          .addKeyValue("Error", failure.getMessage())
          .log("Storing the last reports failed");
    }
  }
}
