package io.defradb.libp2p.protocol.relay;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.protobuf.ProtobufReader;
import io.defradb.libp2p.protobuf.ProtobufWriter;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * A reservation that a libp2p circuit relay grants to a peer: the relay forwards inbound
 * connections to that peer until the reservation expires. Protobuf fields: {@code {1: expire, 2:
 * repeated addrs, 3: voucher}}.
 *
 * @param expiry end of the reservation, in seconds since 1970
 * @param addresses the relay's own addresses, including its peer ID
 * @param voucher a {@link Voucher} in its envelope; may be empty
 */
record Reservation(long expiry, List<Multiaddr> addresses, Bytes voucher) {
  /** Maximum number of addresses; further ones are ignored. */
  static final int ADDRESSES_MAX = 16;

  Reservation {
    addresses = List.copyOf(addresses);
  }

  ProtobufWriter write() {
    var out = new ProtobufWriter().varint(1, expiry);
    addresses.forEach(address -> out.bytes(2, address.toBytes()));
    return voucher.isEmpty() ? out : out.bytes(3, voucher);
  }

  static Reservation read(ProtobufReader in) {
    long expiry = 0;
    List<Multiaddr> addresses = new ArrayList<>();
    Bytes voucher = Bytes.EMPTY;
    while (in.next()) {
      switch (in.field()) {
        case 1 -> expiry = in.varint();
        case 2 -> {
          if (addresses.size() < ADDRESSES_MAX) {
            Multiaddr.read(in.bytes()).ifPresent(addresses::add);
          }
        }
        case 3 -> voucher = in.bytes();
        default -> {}
      }
    }
    return new Reservation(expiry, addresses, voucher);
  }
}
