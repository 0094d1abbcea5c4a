package io.defradb.replication.job.replicator;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.event.EventBus;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.PeerInfo;
import io.defradb.replication.PeerStatus;
import io.defradb.replication.Problem;
import io.defradb.replication.Replicator;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.replication.job.reconcile.Reconcilers;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.schedule.Scheduler;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Adds, removes and runs this node's replicators, each of which pushes the commits of chosen
 * collections or documents to one peer. Thread-safe; calls may block on storage, but never on a
 * peer. Replicators are changed one after the other, so that what is kept in memory and for their
 * filters agrees with the stored state.
 */
public final class Replicators implements ConnectionListener, AutoCloseable {
  private static final Duration RIGHTS_PAUSE = Duration.ofSeconds(30);

  private final Database database;
  private final Reconcilers reconcilers;
  private final Host host;
  private final ReplicatorStore store;
  private final ReplicatorTask.Setting setting;
  private final FilterCompiler filterCompiler;
  private final Map<PeerId, ReplicatorTask> tasks = new ConcurrentHashMap<>();

  /** The configured targets; their progress is in the store. */
  private final Map<PeerId, ReplicatorState> targets = new ConcurrentHashMap<>();

  private final EventBus.Subscription subscription;
  private volatile boolean isClosed;
  private volatile Consumer<PeerId> beforeChange = peer -> {};

  /**
   * Creates the manager. {@code retryIntervals} are the delays between retries of pending
   * documents; the last one repeats.
   */
  public Replicators(
      Database database,
      Host host,
      PushTarget target,
      EventBus events,
      Reconcilers reconcilers,
      Scheduler scheduler,
      InstantSource clock,
      List<Duration> retryIntervals,
      FilterCompiler filterCompiler) {
    this.database = database;
    this.reconcilers = reconcilers;
    this.filterCompiler = filterCompiler;
    this.host = host;
    this.store = new ReplicatorStore(database, peer -> beforeChange.accept(peer));
    this.setting = new ReplicatorTask.Setting(target, scheduler, clock, retryIntervals);
    this.subscription = events.subscribe(advanced -> tasks.values().forEach(ReplicatorTask::wake));
    host.listen(this);
  }

  /** Sets the listener that is called before a replicator changes what it selects. */
  public void beforeChange(Consumer<PeerId> listener) {
    beforeChange = listener;
  }

  /** Resumes the stored replicators. */
  public void start() {
    store.all().forEach(this::run);
    setting
        .scheduler()
        .periodic("Checking the rights of replicators", RIGHTS_PAUSE, this::checkRights)
        .request(RIGHTS_PAUSE);
  }

  /** Resumes a replicator as soon as its peer connects. */
  @Override
  public void connected(Connection connection) {
    Optional.ofNullable(tasks.get(connection.remotePeer())).ifPresent(ReplicatorTask::connected);
  }

  /** Lets replicators notice changed rights of their peers, which add nothing to the log. */
  private void checkRights() {
    if (setting.target().views().rules().changesUnlogged()) {
      tasks.values().forEach(ReplicatorTask::wake);
    }
  }

  private void run(PeerId peer, ReplicatorState state) {
    List<Multiaddr> addresses = state.addresses().stream().map(Multiaddr::parse).toList();
    host.peers().keep(new PeerAddresses(peer, addresses));
    replace(peer, state);
    if (!isClosed) {
      tasks.computeIfAbsent(peer, this::newTask).start();
    }
  }

  private ReplicatorTask newTask(PeerId peer) {
    var reader =
        new BatchReader(database, host.id(), peer, setting.target(), store, filterCompiler);
    return new ReplicatorTask(peer, store, reader, setting, reconcilers);
  }

  /**
   * Starts pushing to a peer, including existing documents. Adds to its replicator if it has one.
   *
   * @param collections names, empty = all existing ones
   * @param docIds only these documents, empty = all documents of the collections
   * @param trusted whether the peer also receives protected documents that it may not read, {@code
   *     null} = unchanged, initially false
   * @param filters JSON objects with conditions as in GraphQL, by the name of a collection; others
   *     keep theirs. An empty object selects all documents
   * @throws DefraException INVALID_ARGUMENT, COLLECTION_NOT_FOUND, INVALID_DOC_ID, and others of
   *     category INVALID for a filter that does not fit its collection
   */
  public synchronized void set(
      PeerAddresses target,
      List<String> collections,
      List<String> docIds,
      @Nullable Boolean trusted,
      Map<String, String> filters) {
    if (target.id().equals(host.id())) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "can't target ourselves as a replicator");
    }
    Set<String> ids = new TreeSet<>();
    Map<String, String> filtersById;
    long lastSeq;
    try (Transaction transaction = database.begin(true)) {
      collections(transaction, collections).forEach(found -> ids.add(found.collectionId()));
      filtersById = checked(transaction, filters, docIds.isEmpty() ? ids : Set.of());
      lastSeq = transaction.log().newestSeq();
    }
    docIds.forEach(DocIds::parse);
    boolean isTrusted = trusted != null && trusted;
    Set<String> protectedIds = isTrusted ? store.protectedCollections() : Set.of();
    Set<String> pending = new TreeSet<>(docIds);
    if (isTrusted) {
      store.find(target.id()).ifPresent(known -> pending.addAll(known.docIds()));
    }
    beforeChange.accept(target.id());
    ReplicatorState empty = ReplicatorState.empty(setting.clock().instant(), lastSeq);
    Set<String> added = docIds.isEmpty() ? ids : Set.of();
    ReplicatorState state =
        store.change(
            target.id(),
            known -> {
              ReplicatorState next =
                  ReplicatorChanges.withAdded(known == null ? empty : known, target, added, docIds);
              next = ReplicatorChanges.withFilters(next, known, filtersById);
              return ReplicatorChanges.withTrust(next, trusted, protectedIds);
            },
            pending,
            Set.of());
    if (state != null) {
      ReplicatorTask task = tasks.get(target.id());
      if (task != null) {
        task.reconfigured();
      }
      run(target.id(), state);
    }
    if (Boolean.FALSE.equals(trusted) || !filters.isEmpty()) {
      database.sync(); // these changes can end a right
    }
  }

  /** Returns the filters by collection ID, and refuses those that cannot be used. */
  private Map<String, String> checked(
      Transaction transaction, Map<String, String> filters, Set<String> collectionIds) {
    var checked = new TreeMap<String, String>();
    filters.forEach((name, filter) -> {
      CollectionVersion collection = transaction.catalog().requireByName(name);
      if (!collectionIds.contains(collection.collectionId())) {
        throw new DefraException(
            ErrorCode.INVALID_ARGUMENT,
            "a filter needs a collection that is replicated whole",
            "Name",
            name);
      }
      var _ = filterCompiler.compile(collection, filter, transaction.catalog());
      checked.put(collection.collectionId(), filter);
    });
    return checked;
  }

  /**
   * Removes collections or documents from a replicator, and the replicator once it has none left.
   *
   * @param collections names, empty = everything, unless {@code docIds} are given
   * @throws DefraException KEY_NOT_FOUND for an unknown peer, COLLECTION_NOT_FOUND
   */
  public synchronized void delete(PeerId peer, List<String> collections, List<String> docIds) {
    Set<String> ids = new TreeSet<>();
    try (Transaction transaction = database.begin(true)) {
      collections(transaction, collections).forEach(found -> ids.add(found.collectionId()));
    }
    boolean isAll = collections.isEmpty() && docIds.isEmpty();
    ReplicatorState left =
        store.change(
            peer,
            known -> {
              if (known == null) {
                throw new DefraException(ErrorCode.KEY_NOT_FOUND, "replicator not found");
              }
              return isAll
                  ? null
                  : ReplicatorChanges.without(
                      known,
                      id -> docIds.isEmpty() && ids.contains(id),
                      Set.copyOf(docIds)::contains);
            });
    use(peer, left);
    database.sync(); // a power failure must not bring the replicator back
  }

  /** Removes deleted collections from every replicator. */
  public synchronized void forget(Set<String> collectionIds) {
    store.all().keySet().forEach(peer -> removeIf(peer, collectionIds::contains));
  }

  /** Removes the collections with the selected IDs from a peer's replicator, if it has one. */
  public synchronized void removeIf(PeerId peer, Predicate<String> isRemoved) {
    beforeChange.accept(peer);
    ReplicatorState left =
        store.change(
            peer,
            known ->
                known == null || known.collectionIds().stream().noneMatch(isRemoved)
                    ? known
                    : ReplicatorChanges.without(known, isRemoved, _ -> false));
    use(peer, left);
  }

  /** Pushes all documents to a peer again, because it has lost some. */
  public synchronized void pushAgain(PeerId peer) {
    use(
        peer,
        store.change(
            peer, known -> known == null ? null : known.restartBackfill(known.collectionIds())));
  }

  /** Pushes some documents to a peer again. */
  public synchronized void pushAgain(PeerId peer, Collection<String> docIds) {
    use(peer, store.change(peer, known -> known, docIds, Set.of()));
  }

  /** Stops pushing to a peer until {@link #set} is called. Its progress stays stored. */
  public synchronized void suspend(PeerId peer) {
    ReplicatorTask task = tasks.remove(peer);
    if (task != null) {
      task.stop();
    }
  }

  /** Applies a changed replicator. {@code left} is {@code null} if it was removed. */
  private void use(PeerId peer, @Nullable ReplicatorState left) {
    ReplicatorTask task = left == null ? tasks.remove(peer) : tasks.get(peer);
    if (task != null && left == null) {
      task.stop();
    } else if (task != null) {
      task.reconfigured();
      task.start();
    }
    replace(peer, left);
  }

  /**
   * Remembers a changed replicator, and removes what was stored for the filters of collections that
   * it has lost.
   */
  private void replace(PeerId peer, @Nullable ReplicatorState state) {
    ReplicatorState before = state == null ? targets.remove(peer) : targets.put(peer, state);
    if (before != null) {
      Set<String> lost = new TreeSet<>(before.collectionIds());
      if (state != null) {
        lost.removeAll(state.collectionIds());
      }
      SentDocuments.remove(database, peer, lost);
    }
  }

  private static List<CollectionVersion> collections(Transaction transaction, List<String> names) {
    if (names.isEmpty()) {
      return transaction.catalog().active();
    }
    return names.stream().map(transaction.catalog()::requireByName).toList();
  }

  /**
   * Returns whether a replicator pushes this commit to the peer. False for a filtered collection,
   * of which a subscriber may lack commits.
   */
  public boolean replicates(PeerId peer, PushLog log) {
    ReplicatorState state = targets.get(peer);
    return state != null
        && state.covers(log.collectionId(), log.docId())
        && !state.isFiltered(log.collectionId());
  }

  /** Returns the targets of the running replicators. */
  public Set<PeerId> peers() {
    return isClosed ? Set.of() : new TreeSet<>(tasks.keySet());
  }

  /**
   * Returns the peers for which retention waits: the targets of the running replicators, or of all
   * while none runs.
   */
  public Set<PeerId> awaitedPeers(Transaction transaction) {
    Set<PeerId> running = peers();
    return running.isEmpty() ? ReplicatorStore.all(transaction.local()).keySet() : running;
  }

  /** Forgets which filtered replicators have sent some documents, because these leave the store. */
  public void forgetDocuments(Transaction transaction, String collectionId, List<DocId> docIds) {
    // The states are read outside of the transaction, because every push changes them.
    store
        .all()
        .forEach((peer, state) -> {
          if (state.isFiltered(collectionId)) {
            docIds.forEach(
                docId -> SentDocuments.delete(transaction.local(), peer, collectionId, docId));
          }
        });
  }

  /** Returns whether a peer has a replicator, which may be suspended. Reads the store. */
  public boolean exists(PeerId peer) {
    return tasks.containsKey(peer) || store.find(peer).isPresent();
  }

  /** Logs a warning about a document, and lists it in the status of a peer's replicator. */
  public void warn(PeerId peer, Problem problem) {
    ReplicatorTask task = tasks.get(peer);
    if (task != null) {
      task.problems().warn(problem);
    }
  }

  /**
   * Passes on the writes that have lost at a peer against commits that this node lacks. A later
   * call passes them on again unless {@code account} has returned normally.
   */
  public void takeLostWrites(PeerId peer, Consumer<List<Problem>> account) {
    ReplicatorTask task = tasks.get(peer);
    if (task != null) {
      task.problems().takeLostWrites(account);
    }
  }

  /** Returns the replicators in the form that users see, sorted by peer ID. */
  public List<Replicator> list() {
    return store.all().entrySet().stream().map(it -> describe(it.getKey(), it.getValue())).toList();
  }

  private Replicator describe(PeerId peer, ReplicatorState state) {
    return new Replicator(
        new PeerInfo(peer.toString(), state.addresses()),
        List.copyOf(state.collectionIds()),
        List.copyOf(state.docIds()),
        state.isActive(),
        state.since(),
        state.isTrusted(),
        filtersByName(state));
  }

  private Map<String, String> filtersByName(ReplicatorState state) {
    var filters = new TreeMap<String, String>();
    try (Transaction transaction = database.begin(true)) {
      for (String id : state.filters().keySet()) {
        if (state.isFiltered(id)) {
          String name =
              transaction.catalog().activeById(id).map(CollectionVersion::name).orElse(id);
          filters.put(name, state.filter(id));
        }
      }
    }
    return filters;
  }

  /** Returns why a collection of a replicator is not pushed now, {@code null} = all are. */
  private @Nullable String pause(ReplicatorState state) {
    if (state.filters().isEmpty()) {
      return null;
    }
    var matcher = new DocumentMatcher(filterCompiler);
    try (Transaction transaction = database.begin(true)) {
      for (Map.Entry<String, CollectionFilter> filter : state.filters().entrySet()) {
        CollectionVersion collection =
            transaction.catalog().activeById(filter.getKey()).orElse(null);
        DefraException mismatch =
            collection == null
                ? null
                : matcher.mismatch(transaction, collection, filter.getValue());
        if (collection != null && mismatch != null) {
          return collection.name()
              + " is not pushed, as its active version does not fit the filter: "
              + mismatch.getMessage();
        }
      }
    }
    return null;
  }

  /** Returns which collection of a replicator its peer may not read, {@code null} = none. */
  private @Nullable String withholding(PeerId peer, ReplicatorState state) {

    try (Transaction transaction = database.begin(true)) {
      return state.collectionIds().stream()
          .filter(
              id -> setting.target().views().of(transaction, peer).scope(id).equals(Scope.EMPTY))
          .flatMap(id -> transaction.catalog().activeById(id).stream())
          .map(collection -> collection.name() + " is not pushed, as the peer may not read it")
          .findFirst()
          .orElse(null);
    }
  }

  /** Returns the progress of each replicator. */
  public List<PeerStatus> status() {
    long lastSeq = database.read(transaction -> transaction.log().newestSeq());
    return store.all().entrySet().stream()
        .map(it -> status(it.getKey(), it.getValue(), lastSeq))
        .toList();
  }

  private PeerStatus status(PeerId peer, ReplicatorState state, long lastSeq) {
    ReplicatorTask task = tasks.get(peer);
    List<Problem> problems = task == null ? List.of() : task.progress().problems();
    boolean isConnected = host.isConnected(peer);
    String failure = pause(state);
    if (failure == null && isConnected) {
      failure = withholding(peer, state);
    }
    if (failure == null && task != null) {
      failure = problems.isEmpty() ? task.progress().lastFailure() : problems.getFirst().text();
    }
    return new PeerStatus(
        peer.toString(),
        isConnected,
        state.backfill().isEmpty() ? state.cursor() : 0,
        lastSeq,
        store.countPending(peer) + (task == null ? 0 : task.problems().countUnapplied()),
        task == null ? 0 : task.progress().countRejected(),
        task == null ? null : task.progress().lastSuccess(),
        failure,
        problems);
  }

  /** Stops pushing. The acknowledged progress is stored. */
  @Override
  public void close() {
    isClosed = true;
    subscription.close();
    tasks.values().forEach(ReplicatorTask::stop);
  }
}
