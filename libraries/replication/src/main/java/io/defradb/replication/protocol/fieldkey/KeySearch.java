package io.defradb.replication.protocol.fieldkey;

import io.defradb.db.Transaction;
import io.defradb.db.secret.FieldKeys;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.protocol.subdag.SubDags;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.PeerTasks;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Requests all missing keys from each peer that connects, and periodically from the connected
 * peers. The periodic search requests one page at a time, because a node without the permission
 * lacks keys permanently. Thread-safe and non-blocking.
 */
final class KeySearch implements ConnectionListener {
  private static final int PEERS_MAX = 8;

  /** The pause of the periodic search after a page of which no key has arrived. */
  private static final Duration PAUSE = Duration.ofSeconds(30);

  private static final String NAME = "Searching for keys";
  private static final Backoff BACKOFF = Backoff.of(PAUSE);

  private final KeyContext context;
  private final PeerTasks searches;
  private final AtomicInteger turn = new AtomicInteger();

  /** The last page of the periodic search. */
  private Page polled = Page.NONE;

  /** Some missing keys of one collection. An empty page marks the beginning and the end. */
  private record Page(String collectionId, List<FieldKeys.Missing> keys) {
    static final Page NONE = new Page("", List.of());
  }

  KeySearch(KeyContext context) {
    this.context = context;
    this.searches =
        new PeerTasks(
            context.scheduler(),
            NAME,
            BACKOFF,
            context.host()::isConnected,
            peer -> search(peer, Page.NONE));
  }

  void start() {
    context.host().listen(this);
    context.peers().forEach(searches::request);
    context.scheduler().task(NAME, BACKOFF, this::poll).request(PAUSE);
  }

  /** Returns the peers for one request. Hubs come first, and the other peers take turns. */
  List<PeerId> nextPeers() {
    List<PeerId> peers = new ArrayList<>(context.peers());
    Collections.rotate(peers, turn.getAndIncrement());
    peers.sort(
        Comparator.comparing(peer -> !context.gate().views().rules().members().isAuthority(peer)));
    return peers.stream().limit(PEERS_MAX).toList();
  }

  @Override
  public void identified(Connection connection, Set<String> protocols) {
    if (protocols.contains(SubDags.PROTOCOL)) {
      searches.request(connection.remotePeer());
    }
  }

  private CompletionStage<Outcome> search(PeerId peer, Page last) {
    return context
        .read(transaction -> after(transaction, last))
        .thenCompose(page ->
            page.keys.isEmpty() || !context.host().isConnected(peer)
                ? Outcome.DONE.now()
                : fetch(List.of(peer), page).thenCompose(hasArrived -> search(peer, page)));
  }

  private CompletionStage<Outcome> poll() {
    Page last = polled;
    polled = context.database().read(transaction -> after(transaction, last));
    boolean isPassOver = polled.keys.isEmpty() && !last.keys.isEmpty();
    return fetch(nextPeers(), polled)
        .thenApply(hasArrived ->
            hasArrived || isPassOver
                ? Outcome.AGAIN
                : new Outcome.Repeat(context.scheduler().vary(PAUSE)));
  }

  /** Returns whether any key of a page has arrived. */
  private CompletionStage<Boolean> fetch(List<PeerId> peers, Page page) {
    return new KeyClient(context).fetch(peers, page.collectionId, page.keys);
  }

  private static Page after(Transaction transaction, Page last) {
    List<CollectionVersion> left =
        transaction.catalog().active().stream()
            .filter(it ->
                !it.fieldPolicies().isEmpty()
                    && it.collectionId().compareTo(last.collectionId) >= 0)
            .sorted(Comparator.comparing(CollectionVersion::collectionId))
            .toList();
    for (CollectionVersion collection : left) {
      FieldKeys.Missing from =
          collection.collectionId().equals(last.collectionId) ? last.keys.getLast() : null;
      List<FieldKeys.Missing> keys =
          FieldKeys.of(transaction, collection).missingAfter(from, KeyMessages.ITEMS_MAX);
      if (!keys.isEmpty()) {
        return new Page(collection.collectionId(), keys);
      }
    }
    return Page.NONE;
  }
}
