package io.defradb.libp2p.protocol.dcutr;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.protobuf.ProtobufReader;
import io.defradb.libp2p.protobuf.ProtobufWriter;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * A CONNECT or SYNC message of libp2p's DCUtR protocol, by which two peers exchange addresses and
 * synchronize their dials for NAT hole punching. Protobuf fields: {@code {1: type, 2: repeated
 * addrs}}.
 *
 * @param addresses where the sender can probably be dialled; empty in a {@link Type#SYNC}
 */
record PunchMessage(Type type, List<Multiaddr> addresses) {
  static final int BYTES_MAX = 4096;

  /** Maximum number of addresses; further ones are ignored. */
  static final int ADDRESSES_MAX = 8;

  static final PunchMessage SYNC = new PunchMessage(Type.SYNC, List.of());

  /** The step of the hole punching that a message belongs to. */
  enum Type {
    /** Reports the addresses of the sender. */
    CONNECT(100),
    /** Starts the dials. */
    SYNC(300);

    private final int code;

    Type(int code) {
      this.code = code;
    }
  }

  PunchMessage {
    addresses = List.copyOf(addresses);
  }

  static PunchMessage connect(List<Multiaddr> addresses) {
    return new PunchMessage(Type.CONNECT, addresses.stream().limit(ADDRESSES_MAX).toList());
  }

  Bytes encode() {
    var out = new ProtobufWriter().varint(1, type.code);
    addresses.forEach(address -> out.bytes(2, address.toBytes()));
    return out.toBytes();
  }

  /** Decodes a message. Throws {@code PEER_FAULT} if it is malformed or does not have the type. */
  static PunchMessage decode(Bytes message, Type expected) {
    long code = 0;
    List<Multiaddr> addresses = new ArrayList<>();
    var in = new ProtobufReader(message);
    while (in.next()) {
      switch (in.field()) {
        case 1 -> code = in.varint();
        case 2 -> {
          if (addresses.size() < ADDRESSES_MAX) {
            Multiaddr.read(in.bytes()).ifPresent(addresses::add);
          }
        }
        default -> {}
      }
    }
    if (code != expected.code) {
      throw new DefraException(
          ErrorCode.PEER_FAULT, "unexpected message while preparing a direct connection");
    }
    return new PunchMessage(expected, addresses);
  }
}
