package io.defradb.fleet.flow;

import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.db.retention.policy.SizeLimit;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.changes.PullPage;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.gate.changes.Room;
import io.defradb.replication.job.follow.FollowedCollection;
import io.defradb.replication.job.follow.FollowerListener;
import io.defradb.replication.job.follow.LogFollower;
import io.defradb.replication.job.follow.PeerProblems;
import io.defradb.replication.job.follow.SyncRecords;
import io.defradb.replication.service.LinkServices;
import io.defradb.schedule.TaskScope;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Exchanges the flows with a hub over one connection. Used in the serial tasks only. */
final class HubSession implements FollowerListener {
  private static final LogFollower.Polling POLLING =
      new LogFollower.Polling(PullRequest.WAIT_MAX, true);

  /** Changes that the hub gets while a page is fetched for longer count as waiting since then. */
  private static final Duration SLOW_PAGE = Duration.ofSeconds(5);

  final PeerAddresses hub;
  final Connection connection;
  final TaskScope scope;
  private final FlowContext context;
  private final PeerProblems describer;
  private final LogFollower follower;
  private final DeliveryCheck delivery;
  private final WithheldCheck withheld;
  private final StallWatch watch;
  private final long startNanos;
  private Set<String> acceptedIds = Set.of();
  private List<SyncProblem> pushProblems = List.of();
  private List<SyncProblem> problems = List.of();
  private boolean isCaughtUp;
  private boolean hasResetOthers;
  private long completedRound;

  /** The session's age when the current page was listed. */
  private Duration listedAge = Duration.ZERO;

  private Map<String, String> listedFilters = Map.of();
  private Duration lag = Duration.ZERO;

  HubSession(
      FlowContext context,
      PeerAddresses hub,
      Connection connection,
      int earlierStalls,
      Runnable onStall,
      Consumer<Throwable> onFailure) {
    LinkServices services = context.services();
    this.context = context;
    this.hub = hub;
    this.connection = connection;
    this.scope = new TaskScope(context.tasks(), onFailure);
    this.describer = new PeerProblems(hub.id().toString());
    this.follower =
        new LogFollower(
            services.database(),
            services.pullFetcher(),
            services.followed(),
            services.scheduler(),
            scope,
            connection,
            POLLING,
            describer,
            this);
    var check = new WithheldCheck(services, scope, connection, context.onChange());
    this.withheld = check;
    this.delivery =
        new DeliveryCheck(
            services,
            context.plan(),
            scope,
            connection,
            () -> {
              check.request();
              context.onChange().run();
            });
    this.watch = new StallWatch(services, scope, connection, earlierStalls, onStall);
    this.startNanos = services.host().loop().nanoTime();
  }

  void start() {
    scope.execute(() -> {
      context.pushes().begin(hub, context.plan().get());
      delivery.start();
      refresh();
    });
  }

  /** Applies the current plan and types, and retries what has failed. */
  void refresh() {
    isCaughtUp = false;
    scope.execute(() -> {
      isCaughtUp = false;
      configure(true);
      withheld.request();
      follower.wake(context.round().getAsLong());
      context.onChange().run();
    });
  }

  /** Requests the hub's changes now. */
  void pull() {
    scope.execute(() -> follower.wake(context.round().getAsLong()));
  }

  Flows.HubLink link() {
    return new Flows.HubLink(
        connection, delivery.isComplete() && problems().isEmpty() ? completedRound : 0);
  }

  /** Notes that the local log has grown. */
  void changed() {
    delivery.changed();
    withheld.changed();
    watch.changed();
  }

  private void configure(boolean isRetry) {
    pushProblems = context.pushes().configure(hub, context.plan().get(), acceptedIds, isRetry);
    if (isRetry) {
      changed();
    }
  }

  boolean isStalled() {
    return watch.isStalled();
  }

  /** See {@link StallWatch#stalls}. */
  int stalls() {
    return watch.stalls();
  }

  /** See {@link DeliveryCheck#isComplete}. */
  boolean isChecked() {
    return delivery.isComplete();
  }

  boolean isCaughtUp() {
    return isCaughtUp
        && delivery.isComplete()
        && listedFilters.equals(context.plan().get().pulled());
  }

  /** Returns for how long changes may have waited behind the last page. */
  Duration lag() {
    return lag;
  }

  List<SyncProblem> problems() {
    return watch.isSilent()
        ? List.of(describer.of(Notice.UNREACHABLE, "", "", "the hub does not respond"))
        : problems;
  }

  Duration age() {
    return Duration.ofNanos(context.services().host().loop().nanoTime() - startNanos);
  }

  private Set<String> names() {
    FlowPlan plan = context.plan().get();
    Set<String> names = new TreeSet<>(plan.pushed().keySet());
    names.addAll(plan.pulled().keySet());
    return names;
  }

  /** Hubs push to each other, so a hub pulls only the collections that it does not push. */
  @Override
  public List<FollowedCollection> collections() {
    FlowPlan plan = context.plan().get();
    List<FollowedCollection> collections = new ArrayList<>();
    try (Transaction transaction = context.services().database().begin(true)) {
      for (String name : names()) {
        boolean isPushedBack = plan.linksAll() && plan.pushed().containsKey(name);
        String filter = isPushedBack ? "" : plan.pulled().getOrDefault(name, "");
        transaction
            .catalog()
            .activeByName(name)
            .ifPresent(version -> collections.add(new FollowedCollection(version, filter)));
      }
    }
    return collections;
  }

  /**
   * A device begins with the documents that its retention rule would keep. Only a type that it also
   * sends counts as outdated by its age, because a hub's old settings still apply.
   */
  @Override
  public Room room(CollectionVersion collection) {
    FlowPlan plan = context.plan().get();
    try (Transaction transaction = context.services().database().begin(true)) {
      RetentionPolicy policy = new RetentionRecords(transaction, collection).policy();
      if (plan.linksAll()
          || !plan.pulled().containsKey(collection.name())
          || policy == null
          || !policy.filter().isEmpty()
          || new Forgotten(transaction, collection).hasEvicted()) {
        return Room.UNLIMITED;
      }
      Duration age = plan.pushed().containsKey(collection.name()) ? policy.evictAfter() : null;
      return new Room(
          SizeLimit.usable(policy.maxBytes()), age == null ? 0 : Math.max(1, age.toSeconds()));
    }
  }

  @Override
  public void listed(List<FollowedCollection> collections, PullPage page) {
    listedAge = age();
    listedFilters = context.plan().get().pulled();
    Set<String> before = acceptedIds;
    acceptedIds = new TreeSet<>();
    for (int i = 0; i < collections.size(); i++) {
      if (page.parts().get(i).isAccepted()) {
        acceptedIds.add(collections.get(i).version().collectionId());
      }
    }
    configure(page.start() != PullPage.Start.RESUMED || !before.containsAll(acceptedIds));
  }

  @Override
  public void receiving() {
    isCaughtUp = false;
    FlowPlan plan = context.plan().get();
    if (!hasResetOthers && !plan.pulled().values().stream().allMatch(Sharing.UNFILTERED::equals)) {
      resetOtherPositions();
      hasResetOthers = true;
    }
    context.onChange().run();
  }

  /**
   * Removes the positions at the other hubs. This hub may be behind them, and send a document that
   * has left the filter before the stored position in their logs.
   */
  private void resetOtherPositions() {
    otherHubs().forEach(new SyncRecords(context.services().database())::forgetPosition);
  }

  @Override
  public List<PeerId> otherHubs() {
    return context.plan().get().linksAll()
        ? List.of()
        : HubRecord.hubs(context.services().database()).stream()
            .filter(other -> !other.equals(hub.id()))
            .toList();
  }

  @Override
  public boolean applied(
      List<FollowedCollection> collections, PullPage page, List<SyncProblem> failures, long round) {
    Notice missing = Notice.MISSING_COLLECTION;
    List<SyncProblem> found = new ArrayList<>(pushProblems);
    Set<String> unknown = names();
    for (int i = 0; i < collections.size(); i++) {
      String name = collections.get(i).version().name();
      PullPage.Part part = page.parts().get(i);
      unknown.remove(name);
      if (!part.error().isEmpty()) {
        found.add(
            describer.of(
                Notice.INVALID_FILTER, name, "", "the hub cannot use the filter: " + part.error()));
      } else if (context.plan().get().pushed().containsKey(name) && !part.isAccepted()
          || collections.get(i).isPulled() && !part.isListed()) {
        found.add(
            describer.of(missing, name, "", "the hub lacks the type, or does not allow this flow"));
      }
    }
    unknown.forEach(
        name -> found.add(describer.of(missing, name, "", "this database lacks the type")));
    found.addAll(failures);
    problems = found;
    isCaughtUp = !page.isMore() && failures.isEmpty();
    if (isCaughtUp) {
      completedRound = round;
      Duration fetching = age().minus(listedAge);
      lag = fetching.compareTo(SLOW_PAGE) > 0 ? fetching : Duration.ZERO;
      if (!lag.isZero()) { // the next request must not wait, because its response ends the lag
        follower.wake(context.round().getAsLong());
      }
    }
    context.onChange().run();
    return !found.isEmpty();
  }
}
