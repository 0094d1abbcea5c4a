package io.defradb.replication.service.sync;

import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.document.DocId;
import io.defradb.embedded.sync.SyncStatus;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.job.follow.IncomingDocuments;
import io.defradb.replication.job.follow.LocalDocuments;
import io.defradb.replication.job.replicator.Backlog;
import io.defradb.retry.Backoff;
import io.defradb.schedule.RetryTimer;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Syncs with a peer that lacks the pull protocol, such as the Go node. Its changes arrive by
 * gossip, and the session regularly requests the heads of all local documents. That finds missed
 * changes, and also checks the pushes, because the Go node acknowledges a commit before it merges
 * it.
 */
final class GossipSession implements PeerLink.Session {
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  /**
   * A pause is longer by this multiple of the last comparison, which limits the load of large
   * collections.
   */
  private static final int PAUSE_FACTOR = 20;

  /** Number of comparisons after which an unmerged document is a problem, and is pushed again. */
  private static final int UNMERGED_ATTEMPTS = 4;

  private final SyncContext context;
  private final LinkState state;
  private final PeerRole role;
  private final Connection connection;
  private final IncomingDocuments incoming;
  private final RetryTimer retries;
  private int unmergedAttempts;

  GossipSession(SyncContext context, LinkState state, PeerRole role, Connection connection) {
    this.context = context;
    this.state = state;
    this.role = role;
    this.connection = connection;
    this.incoming =
        new IncomingDocuments(
            context.database(),
            context.links().fetcher(),
            connection.remotePeer(),
            state.problems,
            state::publishReceiving);
    this.retries = new RetryTimer(context.links().scheduler(), Backoff.LINK);
  }

  @Override
  public void step() throws InterruptedException {
    long round = state.requestedRound();
    long start = System.nanoTime();
    List<CollectionVersion> collections = context.collections();
    role.push(collections.stream().filter(context::isPushed).toList());
    var findings = new Findings(context, state, Map.of(), true);
    findings.checkLocal();
    incoming.retain(collections);
    Set<DocId> unmerged = new HashSet<>();
    for (CollectionVersion collection : collections) {
      state.signal.join(incoming.retry(collection));
      List<DocId> found = compare(collection, subscribe(collection, findings));
      unmerged.addAll(found);
      if (!found.isEmpty() && unmergedAttempts >= UNMERGED_ATTEMPTS) {
        pushAgain(collection, found, findings);
      }
    }
    unmergedAttempts = unmerged.isEmpty() ? 0 : unmergedAttempts + 1;
    findings.problems.addAll(incoming.problems());
    state.publish(new LinkState.Report(true, true, findings.problems, findings.warnings, unmerged));
    Duration pause =
        context
            .links()
            .scheduler()
            .vary(INTERVAL)
            .plusNanos(PAUSE_FACTOR * (System.nanoTime() - start));
    if (unmerged.isEmpty() && findings.problems.isEmpty()) {
      state.complete(round);
      retries.reset();
    } else {
      pause = retries.backOff();
    }
    state.pause(round, pause, () -> !connection.isOpen());
  }

  /** Subscribes to a collection if it is pulled without a filter, and returns whether it is. */
  private boolean subscribe(CollectionVersion collection, Findings findings) {
    String filter = context.pullFilter(collection);
    if (filter.equals(Sharing.UNFILTERED)) {
      context.services().subscribe(collection.collectionId());
      findings.warnings.add(
          state.problems.of(
              Notice.UNLISTED_DOCUMENTS,
              collection.name(),
              "",
              "the peer cannot list its documents: those created while this database was not"
                  + " connected arrive only with their next change, or by a replicator on the peer"
                  + " to "
                  + context.links().host().id()));
      return true;
    }
    if (!filter.isEmpty()) {
      findings.problems.add(
          state.problems.of(
              Notice.INVALID_FILTER,
              collection.name(),
              "",
              "the peer cannot filter what it sends. Pull without a filter, or use a Java node"));
    }
    return false;
  }

  /**
   * Compares all local documents, and returns the acknowledged documents that the peer has not
   * merged.
   */
  private List<DocId> compare(CollectionVersion collection, boolean isPulled)
      throws InterruptedException {
    var pushes = new PushCheck(collection);
    var documents = new LocalDocuments(context.database(), collection);
    List<DocId> page = documents.next();
    do { // even the response to an empty request shows that the peer knows of the subscription
      Map<DocId, List<Cid>> heads =
          state.signal.join(context.services().peerHeads().require(connection.remotePeer(), page));
      if (isPulled && !incoming.isFull()) {
        state.signal.join(
            incoming.fetch(
                collection,
                page.stream()
                    .map(docId -> new ChainHeads(docId, heads.getOrDefault(docId, List.of())))
                    .toList()));
      }
      pushes.check(page, heads);
      page = documents.next();
    } while (!page.isEmpty());
    return pushes.unmerged;
  }

  private void pushAgain(CollectionVersion collection, List<DocId> unmerged, Findings findings) {
    context
        .links()
        .replicators()
        .pushAgain(connection.remotePeer(), unmerged.stream().map(DocId::text).toList());
    findings.problems.add(
        state.problems.of(
            Notice.PUSH_FAILED,
            collection.name(),
            unmerged.getFirst().text(),
            "the peer acknowledges the commits, but does not merge them. It needs the same type"
                + " with the same history"));
  }

  /**
   * Finds the documents of a collection whose commits a peer has acknowledged, but does not have
   * among its heads. Not thread-safe.
   */
  private final class PushCheck {
    private static final int UNMERGED_MAX = 10_000;

    private final PeerId peer = connection.remotePeer();
    private final CollectionVersion collection;
    private final long lastSeq;
    private final Set<DocId> unacknowledged;
    private final List<DocId> unmerged = new ArrayList<>();

    /** Records what the peer has acknowledged. Call it before requesting the peer's heads. */
    PushCheck(CollectionVersion collection) {
      this.collection = collection;
      try (Transaction transaction = context.database().begin(true)) {
        lastSeq = transaction.log().newestSeq();
        unacknowledged = context.backlog(transaction, peer).find(SyncStatus.PENDING_MAX);
      }
    }

    /**
     * Checks documents. Protected documents are left out, because either side may withhold them.
     */
    void check(List<DocId> docIds, Map<DocId, List<Cid>> peerHeads) {
      if (collection.policy() != null || unacknowledged.size() >= SyncStatus.PENDING_MAX) {
        return;
      }
      try (Transaction transaction = context.database().begin(true)) {
        Backlog backlog = context.backlog(transaction, peer);
        docIds.stream()
            .filter(docId -> !unacknowledged.contains(docId) && backlog.isPushed(collection, docId))
            .filter(
                docId -> lacksHead(transaction, docId, peerHeads.getOrDefault(docId, List.of())))
            .limit(UNMERGED_MAX - unmerged.size())
            .forEach(unmerged::add);
      }
    }

    /** Returns false if the peer has an unknown head, which may descend from the local heads. */
    private boolean lacksHead(Transaction transaction, DocId docId, List<Cid> peerHeads) {
      CommitReader commits = transaction.commits();
      return peerHeads.stream().allMatch(transaction.merger()::isApplied)
          && commits.tip(collection, docId).stream()
              .flatMap(tip -> tip.heads().stream())
              .filter(head -> !peerHeads.contains(head))
              .flatMap(head -> commits.entry(head).stream())
              .anyMatch(entry -> entry.seq() <= lastSeq);
    }
  }
}
