package io.defradb.replication.fieldkey;

import io.defradb.db.Transaction;
import io.defradb.db.secret.FieldKeys;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.subdag.SubDags;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/**
 * Requests all missing keys from each peer that connects, and periodically from the connected
 * peers. The periodic search requests one page at a time, because a node without the permission
 * lacks keys permanently. Thread-safe and non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed search is repeated
final class KeySearch implements ConnectionListener, AutoCloseable {
  private static final int PEERS_MAX = 8;

  /** The pause of the periodic search after a page of which no key has arrived. */
  private static final Duration PAUSE = Duration.ofSeconds(30);

  private final KeyContext context;
  private final Set<PeerId> searched = ConcurrentHashMap.newKeySet();
  private final AtomicInteger turn = new AtomicInteger();
  private volatile boolean isClosed;

  /** Some missing keys of one collection. An empty page marks the beginning and the end. */
  private record Page(String collectionId, List<FieldKeys.Missing> keys) {
    static final Page NONE = new Page("", List.of());
  }

  KeySearch(KeyContext context) {
    this.context = context;
  }

  void start() {
    context.host().listen(this);
    context.peers().forEach(this::searchAt);
    context.host().loop().schedule(PAUSE, () -> poll(Page.NONE));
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
      searchAt(connection.remotePeer());
    }
  }

  private void searchAt(PeerId peer) {
    if (!isClosed && searched.add(peer)) {
      continueAt(peer, Page.NONE);
    }
  }

  private void continueAt(PeerId peer, Page last) {
    fetchNext(
        List.of(peer),
        last,
        (page, hasArrived) -> {
          if (page.keys.isEmpty() || !context.host().isConnected(peer)) {
            searched.remove(peer);
          } else {
            continueAt(peer, page);
          }
        });
  }

  private void poll(Page last) {
    fetchNext(
        nextPeers(),
        last,
        (page, hasArrived) ->
            context
                .host()
                .loop()
                .schedule(
                    hasArrived || (page.keys.isEmpty() && !last.keys.isEmpty())
                        ? Duration.ZERO
                        : PAUSE,
                    () -> poll(page)));
  }

  /**
   * Fetches the page after {@code last}, and reports it with whether any of its keys has arrived.
   */
  private void fetchNext(List<PeerId> peers, Page last, BiConsumer<Page, Boolean> next) {
    if (!isClosed) {
      context
          .read(transaction -> after(transaction, last))
          .exceptionally(unavailable -> Page.NONE)
          .thenAccept(
              page ->
                  new KeyClient(context)
                      .fetch(peers, page.collectionId, page.keys)
                      .thenAccept(hasArrived -> next.accept(page, hasArrived)));
    }
  }

  private static Page after(Transaction transaction, Page last) {
    List<CollectionVersion> left =
        transaction.catalog().active().stream()
            .filter(
                it ->
                    !it.fieldPolicies().isEmpty()
                        && it.collectionId().compareTo(last.collectionId) >= 0)
            .sorted(Comparator.comparing(CollectionVersion::collectionId))
            .toList();
    for (CollectionVersion collection : left) {
      FieldKeys.Missing from =
          collection.collectionId().equals(last.collectionId)
              ? last.keys.get(last.keys.size() - 1)
              : null;
      List<FieldKeys.Missing> keys =
          FieldKeys.of(transaction, collection).missingAfter(from, KeyMessages.ITEMS_MAX);
      if (!keys.isEmpty()) {
        return new Page(collection.collectionId(), keys);
      }
    }
    return Page.NONE;
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
