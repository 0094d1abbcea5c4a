package io.defradb.fleet.service;

import io.defradb.db.Database;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.Fleet;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.Role;
import io.defradb.fleet.flow.Flows;
import io.defradb.fleet.hub.HistoryRecorder;
import io.defradb.fleet.hub.Registry;
import io.defradb.fleet.mqtt.MqttIntake;
import io.defradb.fleet.mqtt.MqttSource;
import io.defradb.fleet.peer.Membership;
import io.defradb.fleet.peer.RejectedDevices;
import io.defradb.fleet.peer.Sessions;
import io.defradb.fleet.rights.FleetSharing;
import io.defradb.fleet.rights.MemberDirectory;
import io.defradb.fleet.rollout.Rollout;
import io.defradb.fleet.signed.JoinToken;
import io.defradb.fleet.state.FleetRecords;
import io.defradb.fleet.state.FleetState;
import io.defradb.fleet.state.FleetStore;
import io.defradb.logging.Loggers;
import io.defradb.logging.TaskFailures;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.service.LinkServices;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Makes a node or an embedded database a member of a fleet. Use it in this order:
 *
 * <ol>
 *   <li>Create the replication services with {@link #rules}.
 *   <li>Call {@link #attach}, and {@link #join} if there is a token, before they listen.
 *   <li>Call {@link #start} when they listen.
 *   <li>Close this object before them.
 * </ol>
 *
 * <p>A database that has not joined or founded a fleet replicates as it does without this class.
 */
public final class FleetServices implements AutoCloseable {
  private static final Logger LOG = Loggers.get("fleet");

  /** A start waits this long for the hub of a token. The node then joins in the background. */
  private static final Duration JOIN_WAIT = Duration.ofSeconds(10);

  /** An operation that can strand writes waits this long for the reports of members. */
  private static final Duration REPORT_WAIT = Duration.ofSeconds(8);

  private final LocalNode node;
  private final FleetStore store;
  private final FleetRecords records;
  private final Registry registry;
  private final HistoryRecorder histories;
  private final MemberDirectory directory;
  private final FleetSharing sharing;
  private volatile @Nullable FleetMember member;
  private volatile @Nullable ResolvedBroker broker;

  /** The subscriber asks for its source before each batch. */
  private record ResolvedBroker(FleetState state, Optional<MqttSource> source) {}

  /** Loads the records of the fleet to which a database belongs, if any. */
  public FleetServices(Database database, LocalNode node) {
    this.node = node;
    store = new FleetStore(database);
    records = new FleetRecords(store, node.peerKey());
    registry = new Registry(store);
    histories = new HistoryRecorder(records, registry, store);
    directory = new MemberDirectory(registry);
    sharing = new FleetSharing(records, directory, registry, histories);
  }

  /** Returns the rules that apply to peers now. */
  public PeerRules rules() {
    return sharing.rules();
  }

  /** Connects the fleet to the replication services. A member rejects strangers from now on. */
  public void attach(LinkServices links, Rollout rollout) {
    var membership =
        new Membership(
            links.host(),
            links.workers(),
            links.clock(),
            records,
            registry,
            directory,
            links.clones(),
            new Sessions(),
            new RejectedDevices());
    member = new FleetMember(node, links, store, membership, rollout, histories);
  }

  /**
   * Joins the fleet of a token. A device that is a member already redeems a token that it has not
   * used before, and remains a member if that fails. A hub ignores the token. Throws {@code
   * INVALID_CONFIG} if the token is damaged or the database belongs to another fleet.
   *
   * @return completes when the node is a member and has tried to apply a description. It fails with
   *     {@code FORBIDDEN} if the hub rejects the token, and waits while the hub is unavailable
   */
  public CompletionStage<Void> join(String token) {
    JoinToken parsed = JoinToken.parse(token);
    node.requireLastingKeys();
    FleetState state = records.state().orElse(null);
    boolean isLeaving =
        state != null
            && !state.isHub()
            && state.charter().fleetId().equals(parsed.formerFleet())
            && !parsed.formerFleet().equals(parsed.fleetId());
    if (state != null && !isLeaving) {
      requireSameFleet(state, parsed);
    }
    if (state != null && !isLeaving && isMember()) {
      return state.isHub()
          ? CompletableFuture.completedFuture(null)
          : member().rejoining.redeem(parsed).exceptionally(inTheStatus -> null);
    }
    sharing.closeUntilJoined();
    return member().join(parsed);
  }

  static void requireSameFleet(FleetState state, JoinToken token) {
    if (!state.charter().fleetId().equals(token.fleetId())) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG,
          "the token is for another fleet than the fleet to which this database belongs. To move a device, start it with a token of `defradb fleet invite --from-fleet "
              + state.charter().fleetId().toHex()
              + "`",
          "Fleet",
          state.description().map(Description::name).orElse(state.charter().fleetId().toHex()));
    }
  }

  /** Waits a few seconds for the result of {@link #join}, and throws a rejection of the token. */
  public static void awaitBriefly(CompletionStage<Void> joined) {
    if (!await(joined, JOIN_WAIT)) {
      LOG.warn("The node has not joined its fleet yet, and keeps trying in the background");
    }
  }

  /** Returns whether an attempt to join has succeeded within a time, and throws its failure. */
  static boolean await(CompletionStage<Void> joined, Duration limit) {
    try {
      joined.toCompletableFuture().get(limit.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException late) {
      return false;
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof DefraException rejection) {
        throw rejection;
      }
      throw new IllegalStateException(failure.getCause());
    }
  }

  /** Lets the member report the failures of further background tasks than its replication's. */
  public void watch(TaskFailures failures) {
    member().reporter.tasks.watch(failures);
  }

  /**
   * Returns some rejected MQTT messages of each member that has reported any to this hub, by its
   * name.
   */
  public Map<String, List<MqttIntake.Rejection>> mqttSamples() {
    Map<String, List<MqttIntake.Rejection>> byName = new TreeMap<>();
    records
        .state()
        .filter(FleetState::isHub)
        .ifPresent(state ->
            member()
                .exchange
                .samples
                .received()
                .forEach(
                    (peer, samples) -> byName.put(member().reporter.name(state, peer), samples)));
    return byName;
  }

  /** Lets the member report the problems of its MQTT broker. */
  public void watch(MqttIntake intake) {
    member().reporter.intake = intake;
  }

  /**
   * Returns the MQTT broker that the description gives this member; empty if there is none, or if
   * the member's labels do not fit, or if it is revoked. Does not block.
   */
  public Optional<MqttSource> mqtt() {
    FleetState state = records.state().orElse(null);
    ResolvedBroker known = broker;
    if (state != null && (known == null || !known.state.equals(state))) {
      known = new ResolvedBroker(state, state.mqtt());
      broker = known;
    }
    return state == null || known == null || member().hello.isSelfRevoked()
        ? Optional.empty()
        : known.source;
  }

  /** Starts to dial the hubs. */
  public void start() {
    member().start();
  }

  /** Returns the operations for the operator. */
  public Fleet fleet() {
    return fleet(REPORT_WAIT);
  }

  /** Returns the operations with another wait for reports; zero = they use the last reports. */
  public Fleet fleet(Duration reportWait) {
    return new HubOperations(member(), reportWait);
  }

  /** Returns the progress of this member, for an application that waits for it. */
  public MemberProgress progress() {
    return new MemberProgress(member());
  }

  /** Returns whether a stored certificate names the present peer key and identity. */
  public boolean isMember() {
    return records
        .state()
        .flatMap(FleetState::member)
        .filter(self -> self.did().equals(node.did()))
        .isPresent();
  }

  /** Returns the roles of the fleet by name; none outside a fleet. */
  public Map<String, Role> roles() {
    return records
        .state()
        .flatMap(FleetState::description)
        .map(it -> it.layout().roles())
        .orElse(Map.of());
  }

  /** Returns the links to the hubs. */
  public Flows flows() {
    return member().flows;
  }

  private FleetMember member() {
    return Objects.requireNonNull(member, "the services are not attached");
  }

  @Override
  public void close() {
    Optional.ofNullable(member).ifPresent(FleetMember::close);
  }
}
