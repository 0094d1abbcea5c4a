package io.defradb.replication.job.follow;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.document.DocId;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.changes.PullPage;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.protocol.headexchange.DocumentFetcher;
import io.defradb.replication.protocol.pull.PullClient;
import io.defradb.retry.Backoff;
import io.defradb.schedule.RetryTimer;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.TaskScope;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Follows the changes of a peer over one connection: requests pages, fetches their documents and
 * stores the position. It runs until its scope ends, and is used in that scope only.
 */
public final class LogFollower {

  private final TaskScope scope;
  private final PullClient client;
  private final Polling polling;
  private final FollowerListener listener;
  private final SyncRecords records;
  private final FollowedPeers followed;
  private final IncomingDocuments incoming;
  private final RetryTimer retries;
  private Bytes position;
  private long truncatedAt;
  private long round;
  private boolean isWoken;
  private boolean isCaughtUp;
  private boolean hasPage;

  /** False while a new list of the peer's documents is read that began on this connection. */
  private boolean hasListed = true;

  /** False while a list of existing documents may be unfinished, also of an earlier connection. */
  private boolean hasExisting;

  /** Whether the types are to be updated, and failed documents fetched, when the timer is due. */
  private boolean isRetryNeeded = true;

  /** Abandons the current wait; {@code null} = the follower is working. */
  private EventLoop.@Nullable Timer waiting = () -> {};

  /**
   * Configures the requests of a follower that is caught up.
   *
   * @param timeout how long the peer holds a request while nothing changes
   * @param omitsOwn whether the peer leaves out the documents that it has received from this node
   */
  public record Polling(Duration timeout, boolean omitsOwn) {}

  /** Creates a follower at the stored position. It starts with the first {@link #wake}. */
  public LogFollower(
      Database database,
      DocumentFetcher fetcher,
      FollowedPeers followed,
      Scheduler scheduler,
      TaskScope scope,
      Connection connection,
      Polling polling,
      PeerProblems problems,
      FollowerListener listener) {

    this.scope = scope;
    this.followed = followed;
    this.client = new PullClient(connection);
    this.polling = polling;
    this.listener = listener;
    this.records = new SyncRecords(database);
    this.incoming =
        new IncomingDocuments(
            database, fetcher, connection.remotePeer(), problems, listener::receiving);
    this.retries = new RetryTimer(scheduler, Backoff.LINK);
    this.position = records.position(connection.remotePeer());
    this.truncatedAt = records.truncatedAt();
  }

  /**
   * Ends a wait, retries what has failed, and requests a page with the current collections.
   *
   * @param requestedRound is passed to {@link FollowerListener#applied} from then on
   */
  public void wake(long requestedRound) {
    round = requestedRound;
    isWoken = true;
    if (waiting != null) {
      waiting.cancel();
      step();
    }
  }

  private void step() {
    boolean isRetry = isRetryNeeded && (isWoken || retries.left().isZero());
    boolean mayWait = isCaughtUp && !isRetry && !isWoken;
    waiting = null;
    isWoken = false;
    isCaughtUp = false;
    if (isRetry) {
      scope.after(listener.updateTypes(), _ -> retry());
    } else {
      request(mayWait, false);
    }
  }

  private void retry() {
    List<CollectionVersion> pulled = pulled(listener.collections());
    incoming.retain(pulled);
    retry(pulled.iterator());
  }

  private static List<CollectionVersion> pulled(List<FollowedCollection> collections) {
    return collections.stream()
        .filter(FollowedCollection::isPulled)
        .map(FollowedCollection::version)
        .toList();
  }

  /** Asks for the heads first, because the peer may no longer offer what it has listed. */
  private void retry(Iterator<CollectionVersion> collections) {
    if (incoming.hasFailures() && collections.hasNext()) {
      CollectionVersion collection = collections.next();
      scope.after(
          client.heads(collection.collectionId(), incoming.failedDocuments(collection)),
          current -> {
            incoming.update(collection, current);
            scope.after(incoming.retry(collection), _ -> retry(collections));
          });
    } else {
      retries.backOff();
      request(false, true);
    }
  }

  private void request(boolean mayWait, boolean hasTypes) {
    if (incoming.isFull()) {
      waiting = scope.schedule(isWoken ? Duration.ZERO : retries.left(), this::step);
      return;
    }
    Duration timeout = isRetryNeeded ? retries.left() : polling.timeout();
    var request = new PageRequest(listener.collections(), round, hasTypes);
    restartIfTruncated(request.collections);
    waiting = mayWait ? request : null;
    scope.after(
        client.changes(
            new PullRequest.Changes(
                request.collections.stream()
                    .map(it -> it.selection(listener.room(it.version())))
                    .toList(),
                position,
                mayWait ? timeout : Duration.ZERO,
                polling.omitsOwn() && hasListed,
                hasPage ? List.of() : positionsElsewhere())),
        request::received);
  }

  private List<Bytes> positionsElsewhere() {
    return listener.otherHubs().stream()
        .map(records::position)
        .filter(it -> !it.isEmpty())
        .limit(PullRequest.HUBS_MAX)
        .toList();
  }

  /** Lets the peer list its documents again if this node has truncated a pulled collection. */
  private void restartIfTruncated(List<FollowedCollection> collections) {
    try (Transaction transaction = records.database().begin(true)) {
      long last =
          collections.stream()
              .filter(FollowedCollection::isPulled)
              .mapToLong(
                  it -> new Forgotten(transaction, it.version()).until(Forgotten.Cause.TRUNCATION))
              .reduce(0, Math::max);
      if (last > truncatedAt) {
        records.noteTruncation(last);
        truncatedAt = last;
        position = Bytes.EMPTY;
      }
    }
  }

  /** A request for a page, and the processing of the response. */
  private final class PageRequest implements EventLoop.Timer {
    private final List<FollowedCollection> collections;
    private final long requestedRound;
    private final boolean hasTypes;
    private boolean isAbandoned;

    PageRequest(List<FollowedCollection> collections, long requestedRound, boolean hasTypes) {
      this.collections = collections;
      this.requestedRound = requestedRound;
      this.hasTypes = hasTypes;
    }

    @Override
    public void cancel() {
      isAbandoned = true;
    }

    void received(PullPage page) {
      if (isAbandoned) {
        return;
      }
      waiting = null;
      if (page.start() != PullPage.Start.RESUMED) {
        followed.update(client.connection(), Bytes.EMPTY, false);
      }
      if (page.start() == PullPage.Start.RESUMED || hasTypes) {
        fetch(page);
      } else {
        scope.after(listener.updateTypes(), _ -> fetch(page));
      }
    }

    private void fetch(PullPage page) {
      if (!listener.collections().equals(collections)) {
        step();
        return;
      }
      listener.listed(collections, page);
      fetchFrom(page, 0);
    }

    /** Fetches the documents of a page, one collection after the other from an index on. */
    private void fetchFrom(PullPage page, int index) {
      for (int i = index; i < collections.size(); i++) {
        PullPage.Part part = page.parts().get(i);
        FollowedCollection collection = collections.get(i);
        Cid since = part.since();
        if (since != null) {
          records.noteFirstListed(collection.version(), since);
        }
        if (part.isListed()
            && page.start() != PullPage.Start.RESUMED
            && (collection.isFiltered() || since != null)) {
          refresh(page, i, new LocalDocuments(records.database(), collection.version()));
          return;
        }
        if (!part.isEmpty()) {
          fetchListed(page, i);
          return;
        }
      }
      fetched(page);
    }

    /** Updates the local documents, because a new list omits old and moved documents. */
    private void refresh(PullPage page, int index, LocalDocuments documents) {
      CollectionVersion collection = collections.get(index).version();
      List<DocId> docIds = documents.next();
      if (docIds.isEmpty()) {
        fetchListed(page, index);
        return;
      }
      scope.after(
          client.heads(collection.collectionId(), docIds),
          heads ->
              scope.after(
                  incoming.fetch(collection, heads.offered()),
                  _ -> refresh(page, index, documents)));
    }

    private void fetchListed(PullPage page, int index) {
      CollectionVersion collection = collections.get(index).version();
      scope.after(
          incoming.fetch(collection, wanted(collection, page.parts().get(index))),
          _ -> fetchFrom(page, index + 1));
    }

    private List<ChainHeads> wanted(CollectionVersion collection, PullPage.Part part) {
      List<ChainHeads> wanted = new ArrayList<>(part.matching());
      try (Transaction transaction = records.database().begin(true)) {
        for (ChainHeads chain : part.others()) {
          DocId docId = chain.docId();
          if (transaction.commits().tip(collection, docId).isPresent()) {
            wanted.add(chain);
          } else if (incoming.hasFailed(collection, docId)) {
            // The peer may hide commits of an evicted document that has left the filter.
            if (transaction.markers().of(collection.collectionId(), docId).eviction() == null) {
              wanted.add(chain);
            } else {
              incoming.forget(collection, docId);
            }
          }
        }
      }
      return wanted;
    }

    private void fetched(PullPage page) {
      position = page.position();
      hasPage = true;
      isCaughtUp = !page.isMore();
      hasListed = isCaughtUp || hasListed && page.start() == PullPage.Start.RESUMED;
      hasExisting = isCaughtUp || hasExisting && page.start() == PullPage.Start.RESUMED;
      followed.update(client.connection(), hasExisting ? position : Bytes.EMPTY, isCaughtUp);
      if (!incoming.hasFailures()) { // otherwise the next follower has them listed again
        records.setPosition(client.connection().remotePeer(), position);
      }
      records.notePull(pulled(collections), isCaughtUp && !incoming.hasFailures());
      isRetryNeeded =
          listener.applied(collections, page, incoming.problems(), requestedRound)
              || incoming.hasFailures();
      if (!isRetryNeeded) {
        retries.reset();
      }
      step();
    }
  }
}
