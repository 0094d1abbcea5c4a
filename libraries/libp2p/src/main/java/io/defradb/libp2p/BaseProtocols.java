package io.defradb.libp2p;

import io.defradb.crypto.PrivateKey;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.protocol.kad.KadSettings;
import io.defradb.libp2p.protocol.kad.Kademlia;
import io.defradb.libp2p.protocol.ping.Ping;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Starts and stops the standard protocols of a libp2p host: identify, ping, NAT traversal, and
 * optionally the Kademlia DHT.
 *
 * @param reach the protocols that connect peers behind routers
 * @param dht empty if the host joins no network of the DHT
 */
public record BaseProtocols(PeerReach reach, Optional<Kademlia> dht) implements AutoCloseable {
  /**
   * Registers the protocols with a host that does not listen yet. Call {@link PeerReach#start} once
   * it does.
   *
   * @param key the host's own key
   * @param agent name and version of this program, for humans
   * @param networks the networks of the DHT that the host joins, empty = none
   */
  public static BaseProtocols serve(
      NetworkHost host,
      PrivateKey key,
      String agent,
      PeerReach.Settings reach,
      List<KadSettings> networks,
      RandomGenerator random,
      InstantSource clock) {
    Identify.serve(host, key, agent, clock);
    Ping.serve(host);
    Optional<Kademlia> dht =
        networks.isEmpty() ? Optional.empty() : Optional.of(new Kademlia(host, networks, random));
    dht.ifPresent(host::route);
    return new BaseProtocols(PeerReach.serve(host, key, reach, clock), dht);
  }

  /** Stops the background work of NAT traversal and the DHT. */
  @Override
  public void close() {
    reach.close();
    dht.ifPresent(Kademlia::close);
  }
}
