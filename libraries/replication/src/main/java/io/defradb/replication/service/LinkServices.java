package io.defradb.replication.service;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Cure;
import io.defradb.db.account.Notice;
import io.defradb.db.merge.Rejections;
import io.defradb.db.retention.Retention;
import io.defradb.ddl.SchemaImport;
import io.defradb.document.DocId;
import io.defradb.event.EventBus;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.replication.Problem;
import io.defradb.replication.Warning;
import io.defradb.replication.job.account.Accounting;
import io.defradb.replication.job.antientropy.HeadReports;
import io.defradb.replication.job.check.PeerChecks;
import io.defradb.replication.job.erasure.ErasureExchange;
import io.defradb.replication.job.follow.FollowedPeers;
import io.defradb.replication.job.reconcile.Occasion;
import io.defradb.replication.job.reconcile.Reconcilers;
import io.defradb.replication.job.replicator.FilterCompiler;
import io.defradb.replication.job.replicator.Replicators;
import io.defradb.replication.job.retention.DocumentReturns;
import io.defradb.replication.job.retention.FilteredSync;
import io.defradb.replication.protocol.headexchange.DocumentFetcher;
import io.defradb.replication.protocol.identity.ClonedPeers;
import io.defradb.replication.protocol.push.PushLogReceiver;
import io.defradb.replication.protocol.rights.RightsExchange;
import io.defradb.replication.protocol.schema.SchemaPuller;
import io.defradb.schedule.Scheduler;
import io.defradb.schema.CollectionVersion;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * The services with which a caller keeps a database in sync with chosen peers. A node and an
 * embedded database have the same ones. Thread-safe.
 */
public final class LinkServices {
  private static final Logger LOG = Loggers.get("net");

  final PeerContext context;
  final TransportServices transport;
  final ReceivingServices receiving;
  final PushingServices pushing;
  final CheckingServices checking;
  private final Accounting accounting;

  /** Creates the services. {@code isSelective} is true if an application names its collections. */
  LinkServices(PeerContext context, boolean isSelective) {
    this.context = context;
    transport = new TransportServices(context);
    receiving = new ReceivingServices(context, transport, isSelective);
    pushing = new PushingServices(context, transport, receiving);
    checking = new CheckingServices(context, transport, receiving, pushing);
    accounting = new Accounting(context.database(), transport.filters, context.clock());
    accounting.onWithheldChanged(peer -> transport.reconcilers.note(peer, Occasion.CONFLICT));
    pushing.replicators.beforeChange(accounting::noteDelivered);
    context.database().useDeliveryProgress(accounting);
  }

  /**
   * Starts the requests to keepers, and the periodic search for commits that have not arrived, or
   * were lost. Call it once the host listens.
   */
  void start() {
    pushing.connectRetention();
    context.maintain("Retrying pending commits", receiving.receiver::retryPendingCommits);
    context.maintain("Looking for lost commits", pushing.recovery::poll);
    context.maintain("Looking for truncated histories", pushing.truncated::poll);
    context.maintain("Looking for displaced writes", pushing.memberWrites::request);
    context.maintain("Storing the progress of deliveries", accounting::checkpoint);
  }

  public Host host() {
    return context.host();
  }

  public Database database() {
    return context.database();
  }

  public EventBus events() {
    return context.events();
  }

  /** Returns the executor for tasks that read or write the store. It rejects tasks when full. */
  public Executor workers() {
    return context.workers();
  }

  public Scheduler scheduler() {
    return context.scheduler();
  }

  public InstantSource clock() {
    return context.clock();
  }

  public RandomGenerator random() {
    return context.random();
  }

  public FilterCompiler filters() {
    return transport.filters;
  }

  public Reconcilers reconcilers() {
    return transport.reconcilers;
  }

  public Replicators replicators() {
    return pushing.replicators;
  }

  /** Sets the listener for the signers of the commits that a hub logs. It must not block. */
  public void onSigners(Consumer<Set<String>> listener) {
    pushing.memberWrites.onSigners(listener);
  }

  /** Returns the warnings about received documents. Uses the store. */
  public List<Warning> warnings() {
    return receiving.warnings.list();
  }

  /** Adds a document to a warning. Does not block. */
  public void warn(Notice cause, String collection, DocId docId, String detail) {
    receiving.warnings.add(cause, collection, docId.text(), detail, Cure.NONE);
  }

  /**
   * Acknowledges the entries of the account and the warnings that still have one of some IDs, and
   * logs what they were. Writes the store.
   */
  public void acknowledge(Set<String> ids) {
    Stream.concat(
            accounting.acknowledge(ids).stream().map(AccountEntry::text),
            receiving.warnings.acknowledge(ids).stream().map(Warning::text))
        .forEach(text -> LOG.atInfo().addKeyValue("Entry", text).log("Acknowledged an entry"));
  }

  /** Returns the account of the accepted writes. */
  public Accounting accounting() {
    return accounting;
  }

  public DocumentFetcher fetcher() {
    return receiving::fetch;
  }

  /** Returns the fetcher for the documents that a follower of a peer's log finds. */
  public DocumentFetcher pullFetcher() {
    return receiving::fetchPulled;
  }

  public RightsExchange rights() {
    return receiving.rights;
  }

  public HeadReports reports() {
    return receiving.reports;
  }

  public PeerChecks checks() {
    return checking.checks;
  }

  public FollowedPeers followed() {
    return checking.followed;
  }

  public ClonedPeers clones() {
    return pushing.clones;
  }

  /** Pushes collections to a peer. {@code filters} has a filter for the name of each. */
  public void push(PeerAddresses peer, Map<String, String> filters) {
    pushing.replicators.set(peer, List.copyOf(filters.keySet()), List.of(), null, filters);
    pushing.recovery.resume(peer.id());
  }

  /** Asks a hub now for further commits of the devices that this node replaces. Does not block. */
  public void fetchInherited(PeerId hub) {
    pushing.recovery.resume(hub);
  }

  /** Returns whether a peer may still return commits that a restore has taken from this node. */
  public boolean isRecoveringFrom(PeerId peer) {
    return pushing.replicators.peers().contains(peer) && pushing.recovery.isRecovering(peer);
  }

  /** Returns the problems of the pushes to a peer. Reads the store. */
  public List<Problem> pushProblems(PeerId peer) {
    return pushing.status().stream()
        .filter(status -> status.peerId().equals(peer.toString()))
        .flatMap(status -> status.problems().stream())
        .toList();
  }

  /** Tells the peers that wait for changes that the decisions of the sharing have changed. */
  public void sharingChanged() {
    pushing.changes.sharingChanged();
  }

  /**
   * Removes dropped collections from replicators, subscriptions and digests, and tells the peers
   * that may rely on this node as their keeper. Writes the store.
   */
  public void forget(Set<String> droppedCollectionIds) {
    if (!droppedCollectionIds.isEmpty()) {
      pushing.replicators.forget(droppedCollectionIds);
      receiving.subscriptions.forget(droppedCollectionIds);
      receiving.reports.forget(droppedCollectionIds);
      pushing.audit.announceRemoval();
    }
  }

  /** Imports types from a connected peer, see {@link SchemaPuller#pull}. */
  public CompletionStage<SchemaImport.Result> pullTypes(PeerId peer, SchemaImport.Request request) {
    return new SchemaPuller(host(), database(), workers())
        .pull(peer, request)
        .thenApplyAsync(
            result -> {
              forget(result.droppedIds());
              return result;
            },
            workers());
  }

  /**
   * Returns the number of incoming commits that this node has rejected since its start, see {@link
   * PushLogReceiver#countUnauthorizedCommits}.
   */
  public long countRejectedCommits() {
    return receiving.receiver.countUnauthorizedCommits();
  }

  /** Returns recent commits that were outside a filter, and are still missing. Reads the store. */
  public List<Rejections.Rejection> rejectedWrites() {
    try (Transaction transaction = database().begin(true)) {
      return receiving.merges.rejections().recentOutsideFilters().stream()
          .filter(rejection -> !transaction.merger().isApplied(rejection.commit()))
          .toList();
    }
  }

  public ProtocolRegistry protocols() {
    return transport.protocols;
  }

  /** See {@link ErasureExchange#awaitOrders}. */
  public CompletionStage<?> awaitErasureOrders(PeerId peer) {
    return pushing.erasure.awaitOrders(peer);
  }

  /** See {@link ErasureExchange#catchUpAfterRestore}. */
  public void catchUpAfterRestore() {
    pushing.erasure.catchUpAfterRestore();
  }

  public Retention retention() {
    return context.served().retention();
  }

  /**
   * Fetches the documents that match a filter in JSON, see {@link FilteredSync}. Reads the store,
   * and throws if the collection is unknown or the filter does not fit it.
   */
  public CompletableFuture<Long> fetchMatching(String collection, String filter) {
    try (Transaction transaction = database().begin(true)) {
      CollectionVersion version = transaction.catalog().requireByName(collection);
      transport.filters.compile(version, filter, transaction.catalog());
      return new FilteredSync(receiving.returns, version, filter).start();
    }
  }

  /** Returns the service that brings evicted documents back. */
  public DocumentReturns returns() {
    return receiving.returns;
  }

  /** Closes the services, then their network, and then the workers. */
  void close(Runnable network) {
    context.scheduler().close();
    receiving.close();
    pushing.close();
    transport.close();
    network.run();
    context.close();
    receiving.warnings.flush();
    accounting.close();
  }
}
