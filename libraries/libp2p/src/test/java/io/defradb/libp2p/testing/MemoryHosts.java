package io.defradb.libp2p.testing;

import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.libp2p.host.HostSettings;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.muxer.yamux.Yamux;
import io.defradb.libp2p.muxer.yamux.YamuxSettings;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.security.plain.PlainSecurity;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Hosts on one in-memory network with one schedule. Equal seeds give equal runs. */
public final class MemoryHosts {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final MemoryNetwork network;
  private final HostSettings settings;

  public MemoryHosts(long seed) {
    this(seed, HostSettings.DEFAULT);
  }

  public MemoryHosts(long seed, HostSettings settings) {
    this.network = new MemoryNetwork(new Random(seed));
    this.settings = settings;
  }

  public MemoryNetwork network() {
    return network;
  }

  /** Returns the key of the host {@code name}, which is the same in every run. */
  public static PrivateKey key(String name) {
    byte[] seed = new byte[32];
    new Random(name.hashCode()).nextBytes(seed);
    return PrivateKey.of(KeyType.ED25519, seed);
  }

  /** Creates a host that listens and has no protocols. */
  public NetworkHost host(String name) {
    return host(name, name);
  }

  /** Creates a host with the key of the host {@code keyName}. */
  public NetworkHost host(String name, String keyName) {
    PeerId id = PeerId.of(key(keyName).publicKey());
    var host =
        new NetworkHost(
            id,
            network.schedule(),
            List.of(network.transport(name)),
            List.of(new PlainSecurity(id)),
            new Yamux(YamuxSettings.DEFAULT),
            settings);
    host.bind(List.of(MemoryNetwork.address(name)));
    return host;
  }

  public static PeerAddresses addresses(NetworkHost host) {
    return new PeerAddresses(host.id(), host.addresses());
  }

  /** Runs the schedule until the stage is complete, and returns its value or throws its failure. */
  public <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    if (!network.schedule().runUntil(future::isDone, PATIENCE)) {
      throw new AssertionError("not done in time");
    }
    return future.join();
  }
}
