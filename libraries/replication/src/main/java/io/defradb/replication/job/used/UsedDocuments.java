package io.defradb.replication.job.used;

import io.defradb.cache.LruMap;
import io.defradb.db.Database;
import io.defradb.db.ReadListener;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.event.EventBus;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.gossipsub.PubSub;
import io.defradb.replication.gate.Views;
import io.defradb.replication.job.retention.DocumentReturns;
import io.defradb.replication.job.used.RecentDocuments.Use;
import io.defradb.replication.protocol.docsync.PeerHeads;
import io.defradb.replication.protocol.headexchange.DocumentFetcher;
import io.defradb.replication.protocol.topic.CommitTopics;
import io.defradb.replication.protocol.topic.SubscribedTopics;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the documents that users have read or written last up to date, in the collections for which
 * {@link io.defradb.replication.FlowSettings#subscribesUsed} holds. It works in rounds on a worker,
 * one at a time; the pause after a round limits the rate of new subscriptions. Thread-safe and
 * non-blocking.
 */
public final class UsedDocuments
    implements ReadListener, PubSub.NewPeerListener, ConnectionListener, AutoCloseable {
  private static final Duration PERIOD = Duration.ofSeconds(30);
  private static final Duration PAUSE_MIN = Duration.ofMillis(100);
  private static final Duration PAUSE_PER_DOCUMENT = Duration.ofMillis(50);

  /** Limits the stored list and the size of a request. */
  private static final int DOCUMENTS_MAX = 1_000;

  private final Services services;
  private final int documentsMax;
  private final EventBus.Subscription subscription;
  private final Map<PeerId, PeerSubscription> peers = new ConcurrentHashMap<>();

  /** The reads since the last round, the most recent one at the end. Guarded by itself. */
  private final Map<DocId, Use> reads;

  private final Task rounds;
  private final AtomicBoolean isPeriodic = new AtomicBoolean();
  private volatile boolean isClosed;

  /** Used by the running round only; {@code null} until a collection needs it. */
  private @Nullable RecentDocuments recent;

  /**
   * The services that the subscriptions use.
   *
   * @param fetcher skips the documents that this node has evicted
   */
  public record Services(
      Database database,
      Host host,
      Views views,
      PubSub pubSub,
      CommitTopics topics,
      PeerHeads heads,
      DocumentFetcher fetcher,
      DocumentReturns returns,
      Scheduler scheduler) {}

  /** Creates the service for at most {@code documentsMax} documents, before the host listens. */
  public UsedDocuments(Services services, EventBus events, int documentsMax) {
    this.services = services;
    this.documentsMax = Math.min(documentsMax, DOCUMENTS_MAX);
    this.reads = new LruMap<>(this.documentsMax);
    this.rounds =
        services.scheduler.task("Subscribing to used documents", Backoff.LOCAL, this::run);
    this.subscription = events.subscribe(advanced -> wake());
    services.database.onRead(this);
    services.pubSub.listen(this);
    services.host.listen(this);
  }

  @Override
  public boolean isListening() {
    return documentsMax > 0 && !isClosed && services.views.rules().flows().subscribesUsed();
  }

  @Override
  public boolean listensTo(CollectionVersion collection) {
    return services.views.rules().flows().subscribesUsed(collection);
  }

  @Override
  public void read(Map<DocId, String> collectionIds, boolean isScan) {
    Use.Kind kind = isScan ? Use.Kind.BULK : Use.Kind.ACCESS;
    synchronized (reads) {
      collectionIds.forEach((docId, collectionId) -> {
        if (!isScan || (reads.size() < documentsMax && !reads.containsKey(docId))) {
          reads.put(docId, new Use(collectionId, docId, kind));
        }
      });
    }
    wake();
  }

  @Override
  public void arrived(PeerId peer, Set<String> topics) {
    peers.put(peer, new PeerSubscription(services, peer));
    wake();
  }

  @Override
  public void disconnected(Connection connection) {
    if (!services.host.isConnected(connection.remotePeer())) {
      peers.remove(connection.remotePeer());
    }
  }

  /** Starts the periodic rounds, which apply changed rights and repeat failed fetches. */
  public void start() {
    services.scheduler.periodic("Checking used documents", PERIOD, this::poll).request();
  }

  private void poll() {
    isPeriodic.set(true);
    wake();
  }

  private void wake() {
    if (isListening()) {
      rounds.request();
    }
  }

  private CompletionStage<Outcome> run() {
    return new Outcome.Pause(PAUSE_MIN.plus(PAUSE_PER_DOCUMENT.multipliedBy(update()))).now();
  }

  /** Runs a round, and returns the number of documents that were added. */
  private int update() {
    RecentDocuments documents = recent;
    try (Transaction transaction = services.database.begin(true)) {
      Set<String> collectionIds = collectionIds(transaction);
      if (documents == null && collectionIds.isEmpty()) {
        return 0;
      }
      documents = documents == null ? new RecentDocuments(transaction, documentsMax) : documents;
      recent = documents;
      documents.addWritten(transaction, collectionIds);
      List<Use> read =
          takeReads().stream().filter(use -> collectionIds.contains(use.collectionId())).toList();
      read.forEach(documents::add);
      Set<DocId> missed =
          read.stream()
              .map(Use::docId)
              .filter(docId -> transaction.commits().collectionOf(docId).isEmpty())
              .collect(Collectors.toSet());
      documents.retainCollections(collectionIds);
      List<Use> uses = documents.uses();
      boolean isDue = isPeriodic.getAndSet(false);
      peers.values().forEach(peer -> peer.update(transaction, uses, missed, isDue));
    }
    return documents.store(services.database);
  }

  /** Returns the documents that are subscribed because they were used last. */
  public List<DocId> subscribed(Transaction transaction) {
    return new RecentDocuments(transaction, documentsMax).uses().stream().map(Use::docId).toList();
  }

  /** Returns the collections whose used documents are subscribed, except those subscribed whole. */
  private Set<String> collectionIds(Transaction transaction) {
    Set<String> ids =
        transaction.catalog().active().stream()
            .filter(this::listensTo)
            .map(CollectionVersion::collectionId)
            .collect(Collectors.toCollection(HashSet::new));
    if (!ids.isEmpty()) {
      ids.removeAll(SubscribedTopics.collectionIds(transaction));
    }
    return ids;
  }

  private List<Use> takeReads() {
    synchronized (reads) {
      List<Use> taken = List.copyOf(reads.values());
      reads.clear();
      return taken;
    }
  }

  @Override
  public void close() {
    isClosed = true;
    subscription.close();
  }
}
