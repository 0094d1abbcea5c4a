package io.defradb.libp2p.protocol.kad;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.PeerRouting;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Cid;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The entry point of libp2p's Kademlia DHT: finds the addresses of peers by ID, and announces and
 * finds the providers of blocks. Peers are searched concurrently in all configured networks,
 * usually the local and the public one; providers only in the first network. Thread-safe and
 * non-blocking.
 */
public final class Kademlia implements PeerRouting, AutoCloseable {
  /** Time after which servers forget a provider. */
  public static final Duration PROVIDER_TTL = Duration.ofHours(48);

  private final EventLoop loop;
  private final List<KadNetwork> networks;

  /** Registers the protocols with the host; create it before the host listens. */
  public Kademlia(Host host, List<KadSettings> networks, RandomGenerator random) {
    this.loop = host.loop();
    this.networks =
        networks.stream().map(settings -> new KadNetwork(host, settings, random)).toList();
  }

  /**
   * Returns the peer's addresses as reported by other peers; they are verified only by dialling.
   * Fails with {@code PEER_UNREACHABLE} if no peer knows any.
   */
  @Override
  public CompletionStage<PeerAddresses> find(PeerId peer) {
    var found = new CompletableFuture<PeerAddresses>();
    loop.execute(() -> {
      var left = new AtomicInteger(networks.size());
      for (KadNetwork network : networks) {
        network
            .find(peer)
            .whenComplete((at, failure) -> {
              if (failure == null) {
                found.complete(at);
              } else if (left.decrementAndGet() == 0) {
                found.completeExceptionally(
                    new DefraException(
                        ErrorCode.PEER_UNREACHABLE, "routing: not found", "PeerID", peer));
              }
            });
      }
    });
    return found;
  }

  /**
   * Announces this host as a provider of a block to peers of the first network, and returns their
   * number. They forget it after {@link #PROVIDER_TTL}.
   */
  public CompletionStage<Integer> provide(Cid cid) {
    return onLoop(() -> networks.getFirst().provide(cid.multihash())).thenCompose(stage -> stage);
  }

  /**
   * Returns at most {@code max} hosts that have announced a block in the first network. They may
   * have left since, and their addresses may be unknown.
   */
  public CompletionStage<List<PeerAddresses>> providers(Cid cid, int max) {
    return onLoop(() -> networks.getFirst().providers(cid.multihash(), max))
        .thenCompose(stage -> stage);
  }

  /** Returns the number of peers in the routing table of each network. */
  public CompletionStage<List<Integer>> sizes() {
    return onLoop(() -> networks.stream().map(KadNetwork::size).toList());
  }

  private <T> CompletionStage<T> onLoop(Supplier<T> question) {
    return CompletableFuture.supplyAsync(question, loop);
  }

  @Override
  public void close() {
    networks.forEach(KadNetwork::close);
  }
}
