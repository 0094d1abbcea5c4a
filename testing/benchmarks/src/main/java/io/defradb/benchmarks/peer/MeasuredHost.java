package io.defradb.benchmarks.peer;

import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.libp2p.TcpHost;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.protocol.identify.Identify;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;

/**
 * A minimal libp2p host on the loopback interface for network benchmarks, with its own key and
 * event loop. It uses Noise, because its TLS is never warmed up.
 */
final class MeasuredHost implements AutoCloseable {
  private final PrivateKey key;
  private final TcpHost tcp;

  MeasuredHost() {
    var random = new SecureRandom();
    InstantSource clock = InstantSource.system();
    key = PrivateKey.generate(KeyType.ED25519, random);
    tcp = new TcpHost(key, random, clock, 1, purpose -> Thread::new);
    Identify.serve(tcp.host(), key, "benchmark", clock);
  }

  PrivateKey key() {
    return key;
  }

  NetworkHost host() {
    return tcp.host();
  }

  /** Listens on any free TCP port and returns the address with the peer ID. */
  String listen() {
    return listen("/ip4/127.0.0.1/tcp/0");
  }

  /** Listens on an address and returns it with the actual port and the peer ID. */
  String listen(String address) {
    host().bind(List.of(Multiaddr.parse(address)));
    return host().addresses().getFirst() + "/p2p/" + host().id();
  }

  @Override
  public void close() {
    tcp.close();
  }
}
