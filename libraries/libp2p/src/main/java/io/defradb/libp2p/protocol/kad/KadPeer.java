package io.defradb.libp2p.protocol.kad;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.protobuf.ProtobufReader;
import io.defradb.libp2p.protobuf.ProtobufWriter;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * A peer's ID and addresses as listed in a Kademlia DHT message, either as a closer peer or as a
 * provider. Protobuf fields: {@code {1: id, 2: repeated addrs, 3: connection}}.
 *
 * @param id arbitrary bytes, which may not be a valid peer ID
 * @param connection 1 if the sender is connected to the peer
 */
record KadPeer(Bytes id, List<Multiaddr> addresses, int connection) {
  /** Maximum number of addresses sent per peer. */
  static final int ADDRESSES_MAX = 16;

  /**
   * Maximum number of addresses read; further ones are ignored. A peer may list many addresses that
   * cannot be dialled before a usable one.
   */
  static final int READ_MAX = 128;

  KadPeer {
    addresses = List.copyOf(addresses);
  }

  static KadPeer of(PeerAddresses peer, boolean isConnected) {
    List<Multiaddr> some = peer.addresses().stream().limit(ADDRESSES_MAX).toList();
    return new KadPeer(peer.id().bytes(), some, isConnected ? 1 : 0);
  }

  ProtobufWriter write() {
    var out = new ProtobufWriter().bytes(1, id);
    addresses.forEach(address -> out.bytes(2, address.toBytes()));
    return connection == 0 ? out : out.varint(3, connection);
  }

  static KadPeer read(ProtobufReader in) {
    Bytes id = Bytes.EMPTY;
    List<Multiaddr> addresses = new ArrayList<>();
    int connection = 0;
    while (in.next()) {
      switch (in.field()) {
        case 1 -> id = in.bytes();
        case 2 -> {
          if (addresses.size() < READ_MAX) {
            Multiaddr.read(in.bytes()).ifPresent(addresses::add);
          }
        }
        case 3 -> connection = (int) in.varint();
        default -> {}
      }
    }
    return new KadPeer(id, addresses, connection);
  }
}
