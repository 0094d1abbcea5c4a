package io.defradb.replication.job.retention;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.retention.EvictionAudit;
import io.defradb.db.retention.keeper.Claim;
import io.defradb.db.retention.keeper.Confirmation;
import io.defradb.db.retention.keeper.ConfirmationRequest;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.job.reconcile.Answer;
import io.defradb.replication.job.reconcile.Occasion;
import io.defradb.replication.job.reconcile.Question;
import io.defradb.replication.job.reconcile.Reconcilers;
import io.defradb.replication.protocol.keeper.KeeperClient;
import io.defradb.replication.protocol.keeper.KeeperRequest;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Asks each keeper that connects or announces a removal whether its confirmations hold, and runs
 * the {@link EvictionAudit}s that are due. It repeats them while documents are missing, because
 * another node may bring these back to a keeper. Thread-safe.
 */
public final class KeeperAudit implements ConnectionListener {
  private static final Duration FIRST_DELAY = Duration.ofSeconds(20);
  private static final Backoff BACKOFF = Backoff.doubling(FIRST_DELAY, Duration.ofHours(6));

  private final Host host;
  private final Database database;
  private final Executor workers;
  private final InstantSource clock;
  private final KeeperConfirmations confirmations;
  private final Reconcilers reconcilers;
  private final Task task;

  /** The collections that the other keepers have confirmed since a keeper was last connected. */
  private final Map<PeerId, Set<String>> coveredAbsences = new ConcurrentHashMap<>();

  /** Completes at the end of the next run that starts. */
  private final AtomicReference<CompletableFuture<Void>> nextRun =
      new AtomicReference<>(new CompletableFuture<>());

  /** Whether this node has no keeper, so that connections are no reason to run. */
  private volatile boolean isIdle;

  /** Completes when this node has read a keeper's erasure orders. */
  private final Function<PeerId, CompletionStage<?>> orders;

  private volatile Consumer<PeerId> onRemoval = peer -> {};

  public KeeperAudit(
      Host host,
      Database database,
      Reconcilers reconcilers,
      Function<PeerId, CompletionStage<?>> orders,
      Scheduler scheduler,
      InstantSource clock) {
    this.orders = orders;
    this.reconcilers = reconcilers;
    this.clock = clock;
    this.host = host;
    this.database = database;
    this.workers = scheduler.workers();
    this.task = scheduler.task("Confirming evicted documents again", BACKOFF, this::run);
    this.confirmations = new KeeperConfirmations(host, database, workers, this::request);
  }

  KeeperConfirmations confirmations() {
    return confirmations;
  }

  /** Runs the audits that are due. Does not block. */
  public void request() {
    isIdle = false;
    task.resetBackoff();
    task.request();
  }

  /** Has the keepers confirm all evicted documents again. Writes the store. */
  public void repeatAll() {
    ConflictRetry.OWN.commit(
        database,
        transaction ->
            transaction.catalog().active().stream()
                .map(collection -> new RetentionRecords(transaction, collection))
                .filter(records -> !records.keepers().isEmpty())
                .forEach(records -> records.voidConfirmations("a keeper lacks documents")));
    request();
  }

  /**
   * Brings the {@link EvictionAudit#losses} of a collection up to date. It asks the connected
   * keepers whether their confirmations hold, and waits for an audit if one is due. Writes the
   * store.
   *
   * @param areOthersNeeded whether the other keepers may be the only ones with some documents. The
   *     connected keepers then confirm all documents, once during each absence
   */
  CompletionStage<Void> update(CollectionVersion collection, boolean areOthersNeeded) {
    String id = collection.collectionId();
    CompletionStage<?> probes = CompletableFuture.completedFuture(false);
    boolean isUncovered = false;
    for (String name : database.read(it -> new RetentionRecords(it, collection).currentKeepers())) {
      PeerAddresses keeper = KeeperClient.parse(name);
      if (host.isConnected(keeper.id())) {
        probes =
            probes.thenAcceptBoth(
                probe(keeper, id),
                (done, isSilent) -> {
                  if (isSilent) {
                    requestProbe(keeper.id());
                  }
                });
      } else if (areOthersNeeded) {
        isUncovered |=
            coveredAbsences
                .computeIfAbsent(keeper.id(), _ -> ConcurrentHashMap.newKeySet())
                .add(id);
      }
    }
    if (isUncovered) {
      ConflictRetry.OWN.commit(
          database,
          it -> new RetentionRecords(it, collection).voidConfirmations("a keeper is unreachable"));
    }
    return probes.thenComposeAsync(
        done -> {
          if (database.read(it -> new RetentionRecords(it, collection).voidCount()) == 0
              && database.read(it -> EvictionAudit.losses(it, collection)).isEmpty()) {
            return CompletableFuture.completedFuture(null);
          }
          CompletableFuture<Void> ended = Objects.requireNonNull(nextRun.get()).copy();
          task.requestUrgently(Duration.ZERO);
          return ended;
        },
        workers);
  }

  @Override
  public void identified(Connection connection, Set<String> protocols) {
    coveredAbsences.remove(connection.remotePeer());
    if (protocols.contains(KeeperRequest.PROTOCOL)) {
      requestProbe(connection.remotePeer());
    }
  }

  @Override
  public void disconnected(Connection connection) {
    if (!isIdle) {
      task.request(FIRST_DELAY);
    }
  }

  /**
   * Sets the listener for each connected peer after a truncation or a drop on either side. It must
   * not block.
   */
  public void onRemoval(Consumer<PeerId> listener) {
    onRemoval = listener;
  }

  /** Handles a peer's notice of a truncation or a drop. Does not block. */
  public void noteRemoval(PeerId peer) {
    requestProbe(peer);
    onRemoval.accept(peer);
  }

  /** Asks a peer whether its confirmations hold, if it is a keeper. Does not block. */
  private void requestProbe(PeerId peer) {
    if (!isIdle) {
      reconcilers.add(peer, Question.KEEPER, () -> probe(peer));
      reconcilers.note(peer, Occasion.KEEPER_IN_DOUBT);
    }
  }

  /**
   * Has the connected peers probe this node. A peer that misses the notice finds the loss at its
   * next connection, confirmation or check. Does not block.
   */
  public void announceRemoval() {
    var client = new KeeperClient(host);
    for (PeerId peer : host.connectedPeers()) {
      if (host.peers().protocols(peer).contains(KeeperRequest.PROTOCOL)) {
        var _ = client.send(new PeerAddresses(peer, List.of()), new KeeperRequest.Notice());
        onRemoval.accept(peer);
      }
    }
  }

  private CompletionStage<Outcome> run() {
    CompletableFuture<Void> ended =
        Objects.requireNonNull(nextRun.getAndSet(new CompletableFuture<>()));
    return CompletableFuture.completedFuture(null)
        .thenApply(started -> dialAbsent())
        .thenComposeAsync(
            isAnyAbsent -> {
              CompletionStage<Boolean> all = CompletableFuture.completedFuture(isAnyAbsent);
              for (EvictionAudit audit : EvictionAudit.due(database, clock.instant())) {
                all =
                    all.thenComposeAsync(
                        before -> pass(audit, new HashSet<>()).thenApply(now -> before || now),
                        workers);
              }
              return all;
            },
            workers)
        .whenComplete((isRepeated, failure) -> ended.complete(null))
        .thenApply(isRepeated -> isRepeated ? Outcome.RETRY : Outcome.DONE);
  }

  /** Asks {@link Question#KEEPER}. The audits that wait for this keeper follow. */
  private CompletionStage<Answer> probe(PeerId peer) {
    CompletionStage<Boolean> isOpen = CompletableFuture.completedFuture(false);
    try (Transaction transaction = database.begin(true)) {
      for (CollectionVersion collection : transaction.catalog().active()) {
        String id = collection.collectionId();
        for (String name : new RetentionRecords(transaction, collection).keepers()) {
          PeerAddresses keeper = KeeperClient.parse(name);
          if (keeper.id().equals(peer) && KeeperConfirmations.hasConfirmed(transaction, peer, id)) {
            isOpen = isOpen.thenCombine(probe(keeper, id), Boolean::logicalOr);
          }
        }
      }
    }
    return isOpen.thenApply(isSilent -> {
      task.requestUrgently(Duration.ZERO);
      return isSilent ? Answer.OPEN : Answer.NOTHING;
    });
  }

  /** Returns whether a keeper that may have the only copy of documents is absent. */
  private boolean dialAbsent() {
    try (Transaction transaction = database.begin(true)) {
      List<CollectionVersion> kept =
          transaction.catalog().active().stream()
              .filter(it -> !new RetentionRecords(transaction, it).keepers().isEmpty())
              .toList();
      isIdle = kept.isEmpty();
      return kept.stream().map(it -> dialAbsent(transaction, it)).reduce(false, Boolean::logicalOr);
    }
  }

  /**
   * Dials the keepers that may have the only copy of documents whose markers have expired, because
   * no check of another keeper finds that loss. A new connection is probed like any other. Returns
   * whether such a keeper is absent, also before any marker has expired.
   */
  private boolean dialAbsent(Transaction transaction, CollectionVersion collection) {
    var records = new RetentionRecords(transaction, collection);
    if (!new Forgotten(transaction, collection).hasReliedOnSomeKeepers()) {
      return false;
    }
    List<PeerAddresses> absent =
        records.currentKeepers().stream()
            .map(KeeperClient::parse)
            .filter(keeper -> !host.isConnected(keeper.id()))
            .filter(keeper ->
                KeeperConfirmations.hasConfirmed(
                    transaction, keeper.id(), collection.collectionId()))
            .toList();
    if (new Forgotten(transaction, collection).has(Forgotten.Cause.EXPIRY)) {
      for (PeerAddresses keeper : absent) {
        var _ = host.connect(keeper);
      }
    }
    return !absent.isEmpty();
  }

  /** Returns whether the keeper has not responded. */
  private CompletionStage<Boolean> probe(PeerAddresses keeper, String collectionId) {
    return confirmations
        .ask(keeper, new ConfirmationRequest(collectionId, "", true, List.of()), false)
        .thenApply(response -> !response.blockingReason().isEmpty());
  }

  /**
   * Continues an audit, and returns whether it must be repeated.
   *
   * @param silent the keepers that have not responded in this pass
   */
  private CompletionStage<Boolean> pass(EvictionAudit audit, Set<PeerId> silent) {
    if (!audit.hasNext()) {
      return CompletableFuture.completedFuture(audit.finish());
    }
    List<Claim> claims = audit.next();
    List<PeerAddresses> keepers =
        new KeeperClient(host)
            .connectedFirst(audit.keepers()).stream().map(KeeperClient::parse).toList();
    CompletionStage<List<Claim>> lacking = CompletableFuture.completedFuture(claims);
    for (PeerAddresses keeper : keepers) {
      lacking = lacking.thenComposeAsync(open -> ask(keeper, audit, open, silent), workers);
    }
    return lacking.thenComposeAsync(
        open -> {
          if (!open.isEmpty() && silent.size() == keepers.size()) {
            return CompletableFuture.completedFuture(true);
          }
          boolean isFinal =
              audit.currentKeepers().stream()
                  .noneMatch(name -> silent.contains(KeeperClient.parse(name).id()));
          audit.record(claims, Set.copyOf(open), isFinal);
          return pass(audit, silent);
        },
        workers);
  }

  /**
   * Returns the claims that a keeper does not confirm. The keeper may have erased their documents
   * while this node was offline, so its orders are read before the claims count as lost.
   */
  private CompletionStage<List<Claim>> ask(
      PeerAddresses keeper, EvictionAudit audit, List<Claim> claims, Set<PeerId> silent) {
    if (claims.isEmpty() || silent.contains(keeper.id())) {
      return CompletableFuture.completedFuture(claims);
    }
    return confirmations
        .ask(keeper, new ConfirmationRequest(audit.collectionId(), "", false, claims), false)
        .thenCompose(response -> {
          if (response.verdicts().isEmpty()) {
            silent.add(keeper.id());
            return CompletableFuture.completedFuture(claims);
          }
          List<Claim> lacking =
              IntStream.range(0, claims.size())
                  .filter(
                      i -> response.verdicts().get(i).progress() == Confirmation.Progress.MISSING)
                  .mapToObj(claims::get)
                  .toList();
          return lacking.isEmpty()
              ? CompletableFuture.completedFuture(lacking)
              : orders.apply(keeper.id()).thenApply(read -> lacking);
        });
  }
}
