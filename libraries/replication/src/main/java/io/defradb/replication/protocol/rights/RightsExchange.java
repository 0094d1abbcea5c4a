package io.defradb.replication.protocol.rights;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.MergeOutcome;
import io.defradb.db.Transaction;
import io.defradb.db.merge.MergeRequest;
import io.defradb.db.merge.RightsSource;
import io.defradb.db.merge.SenderRights;
import io.defradb.document.DocId;
import io.defradb.event.EventBus;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.PeerRights;
import io.defradb.replication.gate.Views;
import io.defradb.replication.gate.problem.Warnings;
import io.defradb.replication.gate.reader.KnownRights;
import io.defradb.replication.gate.reader.RightsReader;
import io.defradb.replication.protocol.push.HeadFetcher;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges the owners and relationships of protected documents over existing connections. Each
 * node reads the changed rights of its peers, which send a notice when there are new ones. For the
 * merge queue, it stores the rights of a document before its commits. Thread-safe and non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures complete the merge
public final class RightsExchange implements RightsSource, AutoCloseable {
  /** The ID of the protocol. */
  public static final String PROTOCOL = RightsRequest.PROTOCOL;

  /** Pause between the checks for changed decisions, failed notices and deferred changes. */
  private static final Duration POLL_PAUSE = Duration.ofSeconds(5);

  private static final Duration IDLE_PAUSE = Duration.ofMinutes(1);

  private final RightsContext context;
  private final RightsReceiver receiver;
  private final Subscribers subscribers;
  private final DeferredRetries retries;
  private final PeerSupport support;
  private final RecentLookups recent = new RecentLookups();
  private final DeliveredRights.Services merging;
  private final EventBus.Subscription subscription;
  private final Map<PeerId, Follower> followers = new ConcurrentSkipListMap<>();
  private volatile @Nullable Task polls;

  /** Creates the exchange, whose {@link #server} must be served. */
  public RightsExchange(
      Host host,
      Database database,
      EventBus events,
      Views views,
      Scheduler scheduler,
      InstantSource clock,
      RandomGenerator random,
      Warnings warnings,
      Function<PeerId, CompletionStage<Principal>> identities) {
    context =
        new RightsContext(
            host,
            database,
            views,
            new KnownRights(database, host.id(), random),
            scheduler,
            clock,
            identities);
    receiver = new RightsReceiver(context, warnings);
    subscribers = new Subscribers(context);
    var lookups = new Lookups(context, receiver);
    retries = new DeferredRetries(context, receiver, lookups);
    support = new PeerSupport(host.loop());
    merging =
        new DeliveredRights.Services(
            context, lookups, recent, support, new RightsWarnings(warnings));
    subscription = events.subscribe(advanced -> logAdvanced());

    host.listen(new Listener());
  }

  public ProtocolServer.OfRequests<?, ?> server() {
    return new RightsServer(new RightsReader(context.known(), subscribers::add), this::follow);
  }

  /**
   * Starts the periodic checks. Reads and writes the store.
   *
   * @param fetcher fetches rejected commits again
   */
  public void start(HeadFetcher fetcher) {
    if (context.database().read(RightsExchange::isShared)) {
      context.known().recordRevocations();
    }
    Task task =
        context
            .scheduler()
            .task(
                "Checking the rights of documents",
                Backoff.intervals(List.of(POLL_PAUSE)),
                () -> poll(fetcher).now());
    polls = task;
    task.request(POLL_PAUSE);
  }

  private static boolean isShared(Transaction transaction) {
    return !PeerRights.protectedCollections(transaction).isEmpty()
        && transaction.rights().isShared();
  }

  @Override
  public CompletableFuture<MergeOutcome> merge(
      MergeRequest request, Function<SenderRights, CompletableFuture<MergeOutcome>> attempt) {
    return new DeliveredRights(merging, request).run(attempt);
  }

  @Override
  public CompletableFuture<Function<MergeRequest, SenderRights>> prepare(
      List<MergeRequest> requests) {
    Map<MergeRequest, SenderRights> checks = new IdentityHashMap<>();
    List<CompletableFuture<Void>> lookups = new ArrayList<>();
    try (Transaction transaction = context.database().begin(true)) {
      for (MergeRequest request : requests) {
        var merge = new DeliveredRights(merging, request);
        checks.put(request, merge);
        lookups.add(merge.prepare(transaction));
      }
    }
    Function<MergeRequest, SenderRights> find =
        request -> Objects.requireNonNull(checks.get(request));
    var all = CompletableFuture.allOf(lookups.toArray(CompletableFuture<?>[]::new));
    return all.isDone()
        ? CompletableFuture.completedFuture(find)
        : all.handleAsync((done, failure) -> find, context.workers());
  }

  /**
   * Requests a peer's changed rights, and returns the condition that they are stored. Empty until
   * the peer is connected and identified.
   */
  public Optional<BooleanSupplier> refresh(PeerId peer) {
    return Optional.ofNullable(followers.get(peer)).map(Follower::refresh);
  }

  /** Returns whether a peer says if a document is protected, so that fetching it is safe. */
  public CompletableFuture<Boolean> isStated(PeerId peer, String collectionId, DocId docId) {
    return merging.lookups().request(peer, collectionId, docId).thenApply(Optional::isPresent);
  }

  /** Follows the rights of a connected peer, if the rules allow it. Does not block. */
  public void follow(PeerId peer) {
    Follower follower = followers.get(peer);
    if (follower != null && context.views().rules().exchangesRights(peer)) {
      follower.follow();
    }
  }

  private void logAdvanced() {
    subscribers.schedule();
    Optional.ofNullable(polls).ifPresent(it -> it.request(POLL_PAUSE));
  }

  /** A collection gets its policy by a log entry, so a node without policies polls rarely. */
  private Outcome poll(HeadFetcher fetcher) {
    subscribers.poll();
    boolean isProtected;
    try (Transaction transaction = context.database().begin(true)) {
      followers.values().forEach(follower -> follower.poll(transaction));
      isProtected = !PeerRights.protectedCollections(transaction).isEmpty();
    }
    if (context.known().isRecording()) {
      retries.runRound(fetcher);
    }
    return new Outcome.Repeat(context.scheduler().vary(isProtected ? POLL_PAUSE : IDLE_PAUSE));
  }

  @Override
  public void close() {
    subscription.close();
  }

  /** Follows each connected peer that serves the protocol. */
  private final class Listener implements ConnectionListener {
    @Override
    public void connected(Connection connection) {
      support.connected(connection);
      recent.connected(connection.remotePeer());
    }

    @Override
    public void identified(Connection connection, Set<String> protocols) {
      PeerId peer = connection.remotePeer();
      if (protocols.contains(PROTOCOL)) {
        followers.computeIfAbsent(peer, _ -> new Follower(context, receiver, peer));
        follow(peer);
      }
    }

    @Override
    public void disconnected(Connection connection) {
      PeerId peer = connection.remotePeer();
      if (support.disconnected(connection)) {
        follow(peer); // the peer may have seen a moment without any connection
      } else {
        Optional.ofNullable(followers.remove(peer)).ifPresent(Follower::close);
        subscribers.remove(peer);
        recent.disconnected(peer);
      }
    }
  }
}
