package io.defradb.libp2p.protocol.kad;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs this host's node in one Kademlia DHT, local or public: maintains its routing table, performs
 * lookups and serves peers' requests. Peers that support the protocol are added to the table once
 * identified. Used on the host's event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures are handled by the stages' dependents
final class KadNetwork implements AutoCloseable {
  private static final Duration REFRESH_PAUSE = Duration.ofSeconds(1);

  /** Time limit of a lookup. If peers do not respond, it ends with the results found so far. */
  private static final Duration LOOKUP_LIMIT = Duration.ofMinutes(1);

  private static final int REFRESHED_BUCKETS_MAX = 9;

  /** Intervals between the refreshes of a table with one peer, whose refresh found no other. */
  private static final int LONE_INTERVALS = 18;

  private static final int KEY_TRIES_MAX = 4096;
  private static final Bytes MADE_UP = Bytes.hex("1220");

  private final Host host;
  private final EventLoop loop;
  private final KadSettings settings;
  private final RandomGenerator random;
  private final RoutingTable table;
  private final KadServer server;
  private final KadClient client;
  private final KadKey self;
  private int lookups;
  private int loneIntervals;
  private boolean isRefreshPlanned;
  private boolean isClosed;
  private EventLoop.@Nullable Timer refresh;

  KadNetwork(Host host, KadSettings settings, RandomGenerator random) {
    this.host = host;
    this.loop = host.loop();
    this.settings = settings;
    this.random = random;
    this.self = KadKey.of(host.id());
    this.table = new RoutingTable(self, settings.bucketMax());
    this.server = new KadServer(host, settings, table);
    this.client = new KadClient(host, settings);
    host.listen(new Connections());
    if (settings.isServer()) {
      host.handle(List.of(settings.protocol()), this::serve);
    }
    loop.execute(this::planNextRefresh);
  }

  private final class Connections implements ConnectionListener {
    @Override
    public void identified(Connection connection, Set<String> protocols) {
      PeerId peer = connection.remotePeer();
      if (!protocols.contains(settings.protocol())) {
        table.remove(peer);
      } else if (isMember(connection) && table.add(peer)) {
        refreshSoon();
      }
    }
  }

  private boolean isMember(Connection connection) {
    List<Multiaddr> known = new ArrayList<>(host.peers().addresses(connection.remotePeer()));
    known.add(connection.remoteAddress());
    return known.stream()
        .filter(address -> !address.isRelayed()) // relays are too limited for the load of lookups
        .anyMatch(settings.isMember());
  }

  private void planNextRefresh() {
    if (!isClosed) {
      refresh =
          loop.scheduleRecurring(
              "Refreshing the DHT",
              settings.refreshInterval(),
              () -> {
                loneIntervals = table.size() == 1 ? loneIntervals + 1 : 0;
                if (loneIntervals == 0 || loneIntervals % LONE_INTERVALS == 1) {
                  refresh();
                }
                planNextRefresh();
              });
    }
  }

  /** Looks up the own ID after a peer was added, once for all peers added within a short time. */
  private void refreshSoon() {
    if (!isRefreshPlanned && !isClosed) {
      isRefreshPlanned = true;
      loop.schedule(
          REFRESH_PAUSE,
          () -> {
            isRefreshPlanned = false;
            walk(host.id().bytes());
          });
    }
  }

  /** Fills the table by looking up the own ID and a random key for each bucket. */
  private void refresh() {
    walk(host.id().bytes());
    int last = Math.min(table.deepestBucket(), REFRESHED_BUCKETS_MAX);
    for (int bits = 0; bits <= last; bits++) {
      madeUpKey(bits).ifPresent(this::walk);
    }
  }

  private void walk(Bytes key) {
    if (!isClosed && table.size() > 0) {
      lookup(Search.ofPeers(key));
    }
  }

  private Optional<Bytes> madeUpKey(int commonBits) {
    byte[] key = new byte[34];
    for (int i = 0; i < KEY_TRIES_MAX; i++) {
      random.nextBytes(key);
      System.arraycopy(MADE_UP.unsafeArray(), 0, key, 0, MADE_UP.length());
      if (self.commonBits(KadKey.of(Bytes.wrap(key))) == commonBits) {
        return Optional.of(Bytes.wrap(key));
      }
    }
    return Optional.empty();
  }

  int size() {
    return table.size();
  }

  /** Searches for a peer; fails with {@code PEER_UNREACHABLE} if no peer knows its addresses. */
  CompletionStage<PeerAddresses> find(PeerId peer) {
    return lookup(Search.ofPeer(peer))
        .thenApply(search -> {
          if (search.found().isEmpty()) {
            throw new DefraException(ErrorCode.PEER_UNREACHABLE, "routing: not found");
          }
          return search.found().getFirst();
        });
  }

  /** Returns the peers nearest to a key among those that responded. */
  CompletionStage<List<PeerAddresses>> closest(Bytes key) {
    return lookup(Search.ofPeers(key)).thenApply(Search::closest);
  }

  /**
   * Announces this host as a provider of the key to the peers nearest to it, and returns their
   * number.
   */
  CompletionStage<Integer> provide(Bytes key) {
    return closest(key)
        .thenCompose(peers -> {
          var self = new PeerAddresses(host.id(), host.addresses());
          var message =
              new KadMessage(
                  KadMessage.Type.ADD_PROVIDER,
                  key,
                  null,
                  List.of(),
                  List.of(KadPeer.of(self, true)));
          CompletionStage<Integer> informed = CompletableFuture.completedFuture(0);
          for (PeerAddresses peer : peers) {
            informed =
                client
                    .send(peer, message)
                    .handle((done, failure) -> failure == null ? 1 : 0)
                    .thenCombine(informed, Integer::sum);
          }
          return informed;
        });
  }

  /** Returns at most {@code max} providers of the key, which may have left since. */
  CompletionStage<List<PeerAddresses>> providers(Bytes key, int max) {
    Search search = Search.ofProviders(key, max);
    server.providers(key).forEach(search::provider);
    return lookup(search).thenApply(Search::found);
  }

  /** Runs a lookup and returns it when it has found enough, has ended, or takes too long. */
  private CompletionStage<Search> lookup(Search search) {
    CompletableFuture<Search> result = search.result();
    if (lookups >= settings.lookupsMax() || isClosed) {
      result.completeExceptionally(
          new DefraException(ErrorCode.BUSY, "too many peer lookups are running"));
      return result;
    }
    lookups++;
    Bytes key = search.request().key();
    var lookup = new Lookup(KadKey.of(key), settings);
    table
        .closest(KadKey.of(key), settings.bucketMax(), peer -> true)
        .forEach(peer -> lookup.heard(new PeerAddresses(peer, host.peers().addresses(peer))));
    EventLoop.Timer limit = loop.schedule(LOOKUP_LIMIT, () -> search.end(lookup.closest()));
    advance(lookup, search);
    return result.whenComplete((done, failure) -> {
      limit.cancel();
      lookups--;
    });
  }

  private void advance(Lookup lookup, Search search) {
    if (search.result().isDone()) {
      return;
    }
    for (PeerAddresses peer : lookup.next()) {
      client
          .request(peer, search.request())
          .whenComplete((answer, failure) ->
              loop.run(() -> {
                if (failure == null) {
                  lookup.answered(peer.id());
                  table.add(peer.id());
                  heard(lookup, search, peer.id(), answer);
                } else {
                  lookup.failed(peer.id());
                  table.remove(peer.id());
                }
                advance(lookup, search);
              }));
    }
    if (lookup.isOver()) {
      search.end(lookup.closest());
    }
  }

  private void heard(Lookup lookup, Search search, PeerId teller, KadMessage answer) {
    AddressReach reach = host.reach(teller);
    for (KadPeer provider : answer.providers()) {
      usable(provider, reach).ifPresent(search::provider);
    }
    for (KadPeer peer : answer.closer()) {
      PeerAddresses addresses = usable(peer, reach).orElse(null);
      if (addresses == null || addresses.addresses().isEmpty()) {
        continue;
      }
      if (!search.peer(addresses)
          && !addresses.addresses().stream().allMatch(Multiaddr::isRelayed)) {
        lookup.heard(addresses);
      }
    }
  }

  /** Returns a reported peer with its usable addresses; empty for this host or an invalid ID. */
  private Optional<PeerAddresses> usable(KadPeer peer, AddressReach reach) {
    List<Multiaddr> usable = peer.addresses().stream().filter(settings.isUsable()).toList();
    return id(peer)
        .filter(id -> !id.equals(host.id()))
        .map(id -> new PeerAddresses(id, usable).toldFrom(reach));
  }

  private static Optional<PeerId> id(KadPeer peer) {
    try {
      return Optional.of(new PeerId(peer.id()));
    } catch (DefraException e) {
      return Optional.empty();
    }
  }

  /** Serves the requests on a stream that a peer opened. Called on its connection's event loop. */
  private void serve(Stream stream) {
    stream.read(new RequestReader(stream));
  }

  private final class RequestReader extends MessageReader {
    private final Stream stream;

    RequestReader(Stream stream) {
      super(stream, KadMessage.BYTES_MAX);
      this.stream = stream;
    }

    @Override
    protected void message(Bytes message) {
      KadMessage request = KadMessage.decode(message);
      stream.pause(); // until this request is answered
      loop.execute(() -> answer(request));
    }

    private void answer(KadMessage request) {
      try {
        server
            .answer(stream.remotePeer(), request)
            .map(answer -> stream.write(MessageReader.frame(answer.encode())))
            .orElseGet(() -> CompletableFuture.completedFuture(null))
            .whenComplete((done, failure) -> answered(failure));
      } catch (DefraException e) {
        stream.reset();
      }
    }

    private void answered(@Nullable Throwable failure) {
      if (failure == null) {
        stream.resume();
      } else {
        stream.reset();
      }
    }

    @Override
    public void end() {
      stream.closeWrite();
    }

    @Override
    public void failed(DefraException failure) {
      // No response is expected any more.
    }
  }

  @Override
  public void close() {
    if (settings.isServer()) {
      host.removeHandler(settings.protocol());
    }
    loop.execute(() -> {
      isClosed = true;
      if (refresh != null) {
        refresh.cancel();
      }
    });
  }
}
