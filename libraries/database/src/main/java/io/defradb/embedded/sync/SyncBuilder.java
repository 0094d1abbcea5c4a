package io.defradb.embedded.sync;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.objects.Query;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Configures and starts the sync of an embedded database. Peers can neither read nor change
 * collections that are not named here.
 *
 * <pre>{@code
 * Sync sync = database.sync().with("/dns4/hub.example.org/tcp/9171").pushAndPull("Note").start();
 * }</pre>
 *
 * <p>A member of a fleet names neither peers nor collections, see {@link #join}.
 */
@PublicApi
public final class SyncBuilder {
  private static final String ALL = "{}";

  private final Function<SyncSettings, Sync> starter;
  private final Set<String> peers = new LinkedHashSet<>();
  private final List<String> listenAddresses = new ArrayList<>();
  private final List<String> admitted = new ArrayList<>();
  private final Map<String, String> pushed = new HashMap<>();
  private final Map<String, String> pulled = new HashMap<>();
  private boolean hasDiscovery;
  private boolean hasKeyExchange;
  private boolean movesDocuments;
  private @Nullable Bytes peerKey;
  private @Nullable String joinToken;

  /** Creates a builder. Applications call {@code EmbeddedDatabase.sync()} instead. */
  public SyncBuilder(Function<SyncSettings, Sync> starter) {
    this.starter = starter;
  }

  /**
   * Joins a fleet, whose description then determines the hubs, the types and what flows. The
   * database stores its membership and keys. Later syncs need no token, and ignore the used one.
   * Documents move to the fleet's types as after {@link #moveDocuments}.
   *
   * <p>Only {@link #exchangeKeys} and {@link #peerKey} can be combined with a fleet. It needs the
   * library {@code defradb-fleet}.
   *
   * @param token the secret that {@code defradb fleet invite} prints
   */
  public SyncBuilder join(String token) {
    joinToken = Objects.requireNonNull(token);
    return this;
  }

  /**
   * Names a peer to dial: a node, or an embedded database that listens. The first named peer
   * provides the types.
   *
   * @param address a multiaddr. If it ends with {@code /p2p/} and an ID, any other peer is rejected
   */
  public SyncBuilder with(String address) {
    peers.add(address);
    return this;
  }

  /**
   * Accepts connections. A peer on another machine syncs only if {@link #admit} or {@link #with}
   * names it.
   *
   * @param address a multiaddr, such as {@code /ip4/0.0.0.0/tcp/9171}; port 0 = any free port
   */
  public SyncBuilder listen(String address) {
    listenAddresses.add(address);
    return this;
  }

  /**
   * Finds peers in the local network by multicast DNS, and syncs with all of them, like {@link
   * #admitAll}. Use it only in a network that you trust. Unless {@link #listen} names an address,
   * the database listens on a free port of all interfaces.
   */
  public SyncBuilder withLocalPeers() {
    hasDiscovery = true;
    return admitAll();
  }

  /**
   * Lets peers on other machines read the pushed collections and change the pulled collections.
   *
   * @param peerIds each as {@link Sync#peerId} or {@code defradb client p2p info} shows it there
   */
  public SyncBuilder admit(String... peerIds) {
    admitted.addAll(List.of(peerIds));
    return this;
  }

  /** Admits every peer that reaches this database. Use it only in a network that you trust. */
  public SyncBuilder admitAll() {
    return admit(SyncSettings.EVERY_PEER);
  }

  /** Sends and receives typed collections, or the objects that queries select. */
  public SyncBuilder pushAndPull(Query<?>... queries) {
    return push(queries).pull(queries);
  }

  /** Sends and receives all documents of the collections with these names. */
  public SyncBuilder pushAndPull(String... collections) {
    return push(collections).pull(collections);
  }

  /** Sends typed collections, or the objects that queries select. */
  public SyncBuilder push(Query<?>... queries) {
    Arrays.stream(queries)
        .map(Query::selection)
        .forEach(next -> pushWhere(next.collection(), next.filter()));
    return this;
  }

  /** Sends all documents of the collections with these names. */
  public SyncBuilder push(String... collections) {
    for (String name : collections) {
      pushWhere(name, ALL);
    }
    return this;
  }

  /** Receives typed collections, or the objects that queries select. */
  public SyncBuilder pull(Query<?>... queries) {
    Arrays.stream(queries)
        .map(Query::selection)
        .forEach(next -> pullWhere(next.collection(), next.filter()));
    return this;
  }

  /** Receives all documents of the collections with these names. A missing type is fetched, too. */
  public SyncBuilder pull(String... collections) {
    for (String name : collections) {
      pullWhere(name, ALL);
    }
    return this;
  }

  /**
   * Sends the documents of a collection that match a filter.
   *
   * @param filter a GraphQL filter as JSON, such as <code>{"site": {"_eq": "north"}}</code>
   */
  public SyncBuilder pushWhere(String collection, String filter) {
    return add(pushed, collection, filter);
  }

  /** Receives the documents of a collection that match a filter, see {@link #pushWhere}. */
  public SyncBuilder pullWhere(String collection, String filter) {
    return add(pulled, collection, filter);
  }

  private SyncBuilder add(Map<String, String> filters, String collection, String filter) {
    String earlier = filters.putIfAbsent(collection, filter);
    if (earlier != null && !earlier.equals(filter)) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG,
          "a collection has one filter per direction; combine the conditions",
          "Collection",
          collection);
    }
    return this;
  }

  /**
   * Requests the keys of encrypted documents from peers, and sends keys to the peers that may read.
   * Nodes need {@code --kms pubsub}.
   */
  public SyncBuilder exchangeKeys() {
    hasKeyExchange = true;
    return this;
  }

  /**
   * Allows any documents to move into the first peer's collection of the same name, if its type has
   * another history. They get new DocIDs and lose their earlier versions. Without this, documents
   * move only if their type has a key and no peer has changed the collection.
   */
  public SyncBuilder moveDocuments() {
    movesDocuments = true;
    return this;
  }

  /**
   * Sets the key from which the peer ID is derived, instead of the key that the first sync stores
   * in the database. Copies of one folder need different keys.
   *
   * @param key a private key from {@code Libp2p.newKey()}
   */
  public SyncBuilder peerKey(byte[] key) {
    peerKey = Bytes.copyOf(key);
    return this;
  }

  /**
   * Starts the sync and returns without waiting for a peer. Only a database that joins a fleet
   * waits, for at most ten seconds, until it has the types. It then continues in the background.
   *
   * @throws DefraException if an address, a filter or the token is invalid, if the hub rejects the
   *     token, if peers and collections are missing outside a fleet or named within one, or if a
   *     library is missing
   * @throws IllegalStateException if the database is closed, or has another sync that is not closed
   */
  public Sync start() {
    List<String> listening =
        hasDiscovery && listenAddresses.isEmpty() ? List.of("/ip4/0.0.0.0/tcp/0") : listenAddresses;
    return starter.apply(
        new SyncSettings(
            List.copyOf(peers),
            listening,
            admitted,
            hasDiscovery,
            pushed,
            pulled,
            hasKeyExchange,
            movesDocuments,
            peerKey,
            joinToken));
  }
}
