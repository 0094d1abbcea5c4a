package io.defradb.replication.sync;

import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.Sharing;
import io.defradb.replication.digest.ChainHeads;
import io.defradb.replication.pull.PullClient;
import io.defradb.replication.pull.PullPage;
import io.defradb.replication.pull.PullRequest;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** Follows the changes of a peer that serves the pull protocol. */
final class PullSession implements Session {
  private final SyncContext context;
  private final LinkState state;
  private final PeerRole role;
  private final PeerId peer;
  private final PullClient client;
  private final IncomingDocuments incoming;
  private final RetryTimer retries = new RetryTimer();
  private Map<String, String> typeFailures = Map.of();
  private Bytes position;
  private long lastRound;
  private boolean isCaughtUp;

  /** Whether the types are to be compared, and failed documents fetched, when the timer is due. */
  private boolean isRetryNeeded = true;

  PullSession(SyncContext context, LinkState state, PeerRole role, Connection connection) {
    this.context = context;
    this.state = state;
    this.role = role;
    this.peer = connection.remotePeer();
    this.client = new PullClient(connection);
    this.incoming = new IncomingDocuments(context, state, peer);
    this.position = context.store().position(peer);
  }

  @Override
  public void step() throws InterruptedException {
    long round = state.requestedRound();
    boolean isRetry = isRetryNeeded && (round > lastRound || retries.left().isZero());
    boolean mayWait = isCaughtUp && !isRetry && round == lastRound;
    lastRound = round;
    isCaughtUp = false;
    if (isRetry) {
      typeFailures = role.updateTypes(state);
      incoming.retry();
      retries.backOff();
    }
    if (incoming.isFull()) {
      state.pause(round, retries.left(), () -> !client.connection().isOpen());
      return;
    }
    List<CollectionVersion> collections = context.collections();
    PullPage page =
        state
            .signal
            .joinUnless(
                request(collections, mayWait), () -> mayWait && state.requestedRound() > round)
            .orElse(null);
    if (page == null) {
      return;
    }
    if (page.start() != PullPage.Start.RESUMED && !isRetry) {
      typeFailures = role.updateTypes(state);
      if (!context.collections().equals(collections)) {
        return;
      }
    }
    apply(collections, page);
    publish(collections, page);
    if (isCaughtUp) {
      state.complete(round);
    }
  }

  private CompletionStage<PullPage> request(List<CollectionVersion> collections, boolean mayWait) {
    Duration wait = isRetryNeeded ? retries.left() : PullRequest.WAIT_MAX;
    List<PullRequest.Selection> selections =
        collections.stream()
            .map(next -> new PullRequest.Selection(next.collectionId(), context.pullFilter(next)))
            .toList();
    return client.changes(
        new PullRequest.Changes(selections, position, mayWait ? wait : Duration.ZERO));
  }

  private void apply(List<CollectionVersion> collections, PullPage page)
      throws InterruptedException {
    if (page.start() == PullPage.Start.NEW_LOG) {
      context.services().replicators().pushAgain(peer);
    }
    role.push(
        IntStream.range(0, collections.size())
            .filter(i -> page.parts().get(i).isAccepted())
            .mapToObj(collections::get)
            .filter(context::isPushed)
            .toList());
    for (int i = 0; i < collections.size(); i++) {
      CollectionVersion collection = collections.get(i);
      PullPage.Part part = page.parts().get(i);
      if (part.isListed()
          && page.start() != PullPage.Start.RESUMED
          && !context.pullFilter(collection).equals(Sharing.UNFILTERED)) {
        refresh(collection);
      }
      incoming.fetch(collection, wanted(collection, part));
    }
    position = page.position();
    isCaughtUp = !page.isMore();
    if (!incoming.hasFailures()) { // otherwise the next session has them listed again
      context.store().setPosition(peer, position);
    }
  }

  /** Updates the local documents, because a new list omits those that have ceased to match. */
  private void refresh(CollectionVersion collection) throws InterruptedException {
    var documents = new LocalDocuments(context, collection);
    for (List<DocId> page = documents.next(); !page.isEmpty(); page = documents.next()) {
      incoming.fetch(
          collection,
          state.signal.join(client.heads(new PullRequest.Heads(collection.collectionId(), page))));
    }
  }

  private List<ChainHeads> wanted(CollectionVersion collection, PullPage.Part part) {
    List<ChainHeads> wanted = new ArrayList<>(part.matching());
    try (Transaction transaction = context.database().begin(true)) {
      part.others().stream()
          .filter(
              chain ->
                  transaction.commits().tip(collection, chain.docId()).isPresent()
                      || incoming.hasFailed(collection, chain.docId()))
          .forEach(wanted::add);
    }
    return wanted;
  }

  private void publish(List<CollectionVersion> collections, PullPage page) {
    var findings = new Findings(context, state, typeFailures, role.isNamed());
    findings.checkLocal();
    for (int i = 0; i < collections.size(); i++) {
      findings.checkPeer(collections.get(i), page.parts().get(i));
    }
    findings.problems.addAll(incoming.problems());
    isRetryNeeded = !findings.problems.isEmpty() || !typeFailures.isEmpty();
    if (!isRetryNeeded) {
      retries.reset();
    }
    state.publish(
        new LinkState.Report(true, isCaughtUp, findings.problems, findings.warnings, Set.of()));
  }
}
