package io.defradb.libp2p.protocol.autonat;

import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.security.plain.PlainSecurity;
import io.defradb.libp2p.testing.MemoryHosts;

/** Creates diallers for the hosts of a simulated network. */
final class MemoryDialler {
  private MemoryDialler() {}

  static CheckDialler of(NetworkHost main) {
    PeerId id = PeerId.of(MemoryHosts.key("dialler").publicKey());
    return new CheckDialler(() -> main.withIdentity(id, new PlainSecurity(id)));
  }
}
