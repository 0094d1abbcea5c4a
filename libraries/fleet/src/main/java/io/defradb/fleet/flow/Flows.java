package io.defradb.fleet.flow;

import io.defradb.db.Transaction;
import io.defradb.db.account.Account;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.event.EventBus;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.rollout.ManagedNames;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.PeerStatus;
import io.defradb.replication.Problem;
import io.defradb.replication.job.account.Destinations;
import io.defradb.replication.job.follow.PeerProblems;
import io.defradb.replication.job.reconcile.Occasion;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.protocol.rights.RightsExchange;
import io.defradb.replication.service.LinkServices;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.SerialTasks;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Keeps a member in sync with its hubs, as a plan describes. It has no thread of its own: all steps
 * run one after the other on the workers. Thread-safe.
 */
public final class Flows implements AutoCloseable {
  /** Changes of the log within this time are handled together. */
  private static final Duration CHANGE_DELAY = Duration.ofMillis(250);

  /** A connection times out after about this time without data, in which changes can wait. */
  private static final Duration SILENCE = Duration.ofMinutes(1);

  /** A device cannot tell how long changes had waited before its start, or before a new flow. */
  private static final Duration UNKNOWN_WAIT = MemberAccount.OVERDUE.plusSeconds(1);

  private final LinkServices services;
  private final Runnable onCaughtUp;
  private final FlowContext context;
  private final EventBus.Subscription subscription;
  private final Task changes;
  private final AtomicLong round = new AtomicLong();

  /** A device has one selector under its own ID, and a hub has one for each other hub. */
  private final Map<PeerId, HubSelector> selectors = new LinkedHashMap<>();

  private long generation = -1;
  private volatile FlowPlan plan = FlowPlan.NONE;

  /** The plan of the last update, which may still be queued. */
  private volatile FlowPlan newest = FlowPlan.NONE;

  private volatile Links links = Links.NONE;
  private volatile Runnable onChange = () -> {};

  /** When the member last had all changes of its hubs, by the event loop's clock. */
  private volatile long caughtUpNanos;

  /** The filters of the flows down with which the member has last caught up. */
  private volatile Map<String, String> caughtUpFilters = Map.of();

  /**
   * The progress of the exchange over a connection to a hub.
   *
   * @param completedRound the member has all that the hub had when {@link #requestRound} returned
   *     this number, and all that the hub lacks is in the backlog; 0 = none, or the link has a
   *     problem
   */
  public record HubLink(Connection connection, long completedRound) {}

  private record Links(
      FlowPlan plan,
      List<HubLink> open,
      boolean isCaughtUp,
      boolean isChecked,
      Duration lag,
      List<SyncProblem> problems) {
    static final Links NONE =
        new Links(FlowPlan.NONE, List.of(), false, false, Duration.ZERO, List.of());

    List<PeerId> connected() {
      return open.stream().map(link -> link.connection().remotePeer()).toList();
    }
  }

  /**
   * Creates no link before the first {@link #update}.
   *
   * @param onCaughtUp is called when {@link #behind} ceases to be overdue. It must not block
   */
  public Flows(LinkServices services, Runnable onCaughtUp) {
    this.services = services;
    this.onCaughtUp = onCaughtUp;
    this.caughtUpNanos = services.host().loop().nanoTime();
    this.context =
        new FlowContext(
            services,
            new SerialTasks(services.scheduler()),
            new HubPushes(services),
            () -> plan,
            round::get,
            this::publish);
    this.changes = context.tasks().task("Handling local changes", Backoff.LOCAL, this::changed);
    this.subscription = services.events().subscribe(advanced -> noteChange());
    services.accounting().follow(this::destinations);
  }

  /** Sets the plan by which the account is computed until the first {@link #update}. */
  public void expect(FlowPlan stored) {
    newest = stored;
  }

  /** Replaces the plan, and retries what the hubs have rejected. Does not block. */
  public void update(FlowPlan next) {
    newest = next;
    context.tasks().execute(() -> apply(next));
  }

  /** Sets the listener that is called when the status may have changed. It must not block. */
  public void onChange(Runnable listener) {
    onChange = listener;
  }

  /** Dials the hubs and retries what has failed, without a backoff. Does not block. */
  public void retry() {
    context.tasks().execute(() -> selectors.values().forEach(HubSelector::retry));
  }

  /** Pulls from the linked hubs now, and returns the number of that round. Does not block. */
  public long requestRound() {
    long requested = round.incrementAndGet();
    context.tasks().execute(() -> sessions().forEach(HubSession::pull));
    return requested;
  }

  /** Requests a hub's rights of protected documents, see {@link RightsExchange#refresh}. */
  public Optional<BooleanSupplier> requestRights(PeerId hub) {
    return services.rights().refresh(hub);
  }

  private void apply(FlowPlan next) {
    boolean hasNewFlowsUp = !plan.pushed().equals(next.pushed());
    plan = next;
    PeerId self = services.host().id();
    List<PeerAddresses> hubs = next.hubs().stream().filter(hub -> !hub.id().equals(self)).toList();
    Map<PeerId, List<PeerAddresses>> groups = new LinkedHashMap<>();
    if (next.linksAll()) {
      hubs.forEach(hub -> groups.put(hub.id(), List.of(hub)));
    } else {
      groups.put(self, hubs);
    }
    for (PeerId key : List.copyOf(selectors.keySet())) {
      if (!groups.containsKey(key)) {
        Objects.requireNonNull(selectors.remove(key)).close();
      }
    }
    groups.forEach((key, group) ->
        selectors.computeIfAbsent(key, _ -> new HubSelector(context)).update(group));
    publish();
    services.sharingChanged();
    context.pushes().suspendExcept(links.connected());
    if (next.linksAll()) { // a device keeps its progress until another hub takes it over
      context.pushes().forgetRemoved(next);
    }
    if (hasNewFlowsUp && hasHiddenChanges()) { // only a check ends that entry
      links.connected().forEach(hub -> services.reconcilers().note(hub, Occasion.DOUBT));
    }
  }

  private boolean hasHiddenChanges() {
    return services.database().read(it -> new NoticeStore(it).isShown(Notice.HIDDEN_BY_OWN_CHANGE));
  }

  private List<HubSession> sessions() {
    return selectors.values().stream().flatMap(selector -> selector.session().stream()).toList();
  }

  private void noteChange() {
    if (!plan.hubs().isEmpty()) {
      changes.request(CHANGE_DELAY);
    }
  }

  private CompletionStage<Outcome> changed() {
    long last = generation;
    generation = services.database().read(transaction -> transaction.catalog().generation());
    sessions().forEach(generation == last ? HubSession::changed : HubSession::refresh);
    return Outcome.DONE.now();
  }

  private void publish() {
    List<HubSession> sessions = sessions();
    List<PeerId> connected = sessions.stream().map(session -> session.hub.id()).toList();
    if (!connected.containsAll(links.connected())) {
      context.tasks().execute(() -> context.pushes().suspendExcept(links.connected()));
    }
    boolean wasOverdue = MemberAccount.isOverdue(behind());
    if (links.isCaughtUp) {
      boolean wasSilent = selectors.values().stream().anyMatch(HubSelector::hasTimedOut);
      caughtUpNanos =
          services.host().loop().nanoTime() - (wasSilent ? SILENCE : links.lag).toNanos();
    }
    links =
        new Links(
            plan,
            sessions.stream().map(HubSession::link).toList(),
            !sessions.isEmpty() && sessions.stream().allMatch(HubSession::isCaughtUp),
            !sessions.isEmpty() && sessions.stream().allMatch(HubSession::isChecked),
            sessions.stream().map(HubSession::lag).findFirst().orElse(Duration.ZERO),
            selectors.values().stream().flatMap(selector -> selector.problems().stream()).toList());
    if (links.isCaughtUp) {
      caughtUpFilters = plan.pulled();
    }
    if (wasOverdue && !MemberAccount.isOverdue(behind())) {
      onCaughtUp.run();
    }
    onChange.run();
  }

  /** Returns whether all links have caught up, and have no problem. Does not block. */
  public boolean isCurrent() {
    Links now = links;
    return now.isCaughtUp && now.isChecked && now.problems.isEmpty() && behind().isZero();
  }

  /** Returns the first link that is up. Does not block. */
  public Optional<HubLink> link() {
    return links.open.stream().findFirst();
  }

  /** Returns whether no change up to a sequence number is pending. Reads the store. */
  public boolean isPushed(long lastSeq) {
    return services.accounting().isPushed(lastSeq);
  }

  /** Returns the first hub to which a link is up. Does not block. */
  public Optional<PeerId> connectedHub() {
    return links.connected().stream().findFirst();
  }

  /** Returns the state of the links. Reads the store. */
  public FlowStatus status() {
    Links now = links;
    FlowPlan current = newest;
    Account account = services.accounting().read();
    List<SyncProblem> problems = new ArrayList<>(now.problems);
    List<SyncProblem> warnings = new ArrayList<>();
    for (PeerId hub : now.connected()) {
      for (Problem problem : services.pushProblems(hub)) {
        SyncProblem described = new PeerProblems(hub.toString()).of(problem);
        if (problem.cause().isHarmless()) {
          warnings.add(described);
        } else if (problem.cause() != Notice.UNREACHABLE
            && (problem.docId().isEmpty() || account.unconfirmed() > 0)) { // else acknowledged
          problems.add(described);
        }
      }
    }
    long rejected =
        services.replicators().status().stream()
            .filter(peer -> now.connected().contains(PeerId.parse(peer.peerId())))
            .mapToLong(Flows::countRejected)
            .sum();
    return new FlowStatus(
        now.connected(),
        now.isCaughtUp && now.plan.equals(current),
        now.isChecked && !awaitsLink(current, now),
        account,
        account.unconfirmed() > 0 ? rejected : 0,
        problems,
        warnings);
  }

  /** Returns whether this hub has a connection to another hub, and no link over it yet. */
  private boolean awaitsLink(FlowPlan current, Links now) {
    return current.linksAll()
        && current.hubs().stream()
            .map(PeerAddresses::id)
            .anyMatch(hub -> services.host().isConnected(hub) && !now.connected().contains(hub));
  }

  /**
   * Returns for how long a device has not had all changes that flow down to it; zero if it has
   * them. The time is overdue until the device has caught up once with its current flows. Hubs push
   * to each other, so their backlogs show whether one is behind. Does not block.
   */
  public Duration behind() {
    FlowPlan current = newest;
    if (current.linksAll() || current.pulled().isEmpty()) {
      return Duration.ZERO;
    }
    Links now = links;
    Duration known =
        now.isCaughtUp
            ? now.lag
            : Duration.ofNanos(services.host().loop().nanoTime() - caughtUpNanos);
    return current.pulled().equals(caughtUpFilters) ? known : known.plus(UNKNOWN_WAIT);
  }

  /** On a hub, returns the other hubs that lack an overdue change. Reads the store. */
  public List<PeerId> hubsBehind() {
    return newest.linksAll() ? services.accounting().peersBehind() : List.of();
  }

  /** Counts the rejected documents. Of those that are retried, only the listed ones are known. */
  private static long countRejected(PeerStatus hub) {
    return Math.max(
        hub.refusedDocuments(),
        hub.problems().stream()
            .filter(problem -> problem.cause() == Notice.NOT_AUTHORIZED)
            .count());
  }

  /** Returns a hub's other hubs, or the hubs to which a device has pushed. */
  private Optional<Destinations> destinations(Transaction transaction) {
    FlowPlan current = newest;
    if (current.equals(FlowPlan.NONE)) {
      return Optional.empty();
    }
    List<Optional<PeerId>> peers =
        (current.linksAll()
                ? current.hubs().stream()
                    .map(PeerAddresses::id)
                    .filter(hub -> !hub.equals(services.host().id()))
                : HubRecord.hubs(context.services().database()).stream()
                    .filter(hub -> !new PushProgress(transaction, hub).filters().isEmpty()))
            .map(Optional::of)
            .toList();
    Set<String> shared = new TreeSet<>(current.shared());
    shared.addAll(ManagedNames.read(transaction.local()).types());
    return Optional.of(
        new Destinations(
            current.linksAll() ? Destinations.Kind.HUB : Destinations.Kind.DEVICE,
            current.pushed(),
            shared,
            peers.isEmpty() && !current.linksAll() ? List.of(Optional.empty()) : peers));
  }

  /** Ends all links. The progress stays stored. Does not block. */
  @Override
  public void close() {
    subscription.close();
    context.tasks().close();
    links = Links.NONE;
  }
}
