package io.defradb.libp2p.protocol.relay;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protobuf.ProtobufReader;
import io.defradb.libp2p.protobuf.ProtobufWriter;
import io.defradb.multiformats.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A message of the hop protocol of libp2p circuit relay v2: a client's request to a relay for a
 * reservation or a connection, or the relay's response. Protobuf fields: {@code {1: type, 2: peer,
 * 3: reservation, 4: limit, 5: status}}.
 *
 * @param peer the peer to connect to, in a {@link Type#CONNECT}
 * @param status {@link RelayStatus#UNKNOWN} except in a {@link Type#STATUS}
 */
record HopMessage(
    Type type,
    @Nullable PeerId peer,
    @Nullable Reservation reservation,
    CircuitLimit limit,
    RelayStatus status) {
  /** The type of a message. Its ordinal is the encoded number. */
  enum Type {
    RESERVE,
    CONNECT,
    STATUS
  }

  static final HopMessage RESERVE =
      new HopMessage(Type.RESERVE, null, null, CircuitLimit.NONE, RelayStatus.UNKNOWN);

  static HopMessage connect(PeerId peer) {
    return new HopMessage(Type.CONNECT, peer, null, CircuitLimit.NONE, RelayStatus.UNKNOWN);
  }

  static HopMessage status(RelayStatus status) {
    return new HopMessage(Type.STATUS, null, null, CircuitLimit.NONE, status);
  }

  /** Accepts a request, with the limits of relayed connections. */
  static HopMessage accepted(@Nullable Reservation reservation, CircuitLimit limit) {
    return new HopMessage(Type.STATUS, null, reservation, limit, RelayStatus.OK);
  }

  Bytes encode() {
    var out = new ProtobufWriter().varint(1, type.ordinal());
    if (peer != null) {
      out.message(2, writePeer(peer));
    }
    if (reservation != null) {
      out.message(3, reservation.write());
    }
    if (limit.isLimited()) {
      out.message(4, limit.write());
    }
    if (status != RelayStatus.UNKNOWN) {
      out.varint(5, status.code());
    }
    return out.toBytes();
  }

  /**
   * Decodes a message. Throws {@code PEER_FAULT} or {@code INVALID_ARGUMENT} if it is malformed.
   */
  static HopMessage decode(Bytes message) {
    long type = -1;
    PeerId peer = null;
    Reservation reservation = null;
    CircuitLimit limit = CircuitLimit.NONE;
    RelayStatus status = RelayStatus.UNKNOWN;
    var in = new ProtobufReader(message);
    while (in.next()) {
      switch (in.field()) {
        case 1 -> type = in.varint();
        case 2 -> peer = readPeer(in.message());
        case 3 -> reservation = Reservation.read(in.message());
        case 4 -> limit = CircuitLimit.read(in.message());
        case 5 -> status = RelayStatus.of(in.varint());
        default -> {}
      }
    }
    if (type < 0 || type >= Type.values().length) {
      throw new DefraException(ErrorCode.PEER_FAULT, "unknown type of relay message");
    }
    return new HopMessage(Type.values()[(int) type], peer, reservation, limit, status);
  }

  /** Writes {@code {1: id}}. */
  static ProtobufWriter writePeer(PeerId peer) {
    return new ProtobufWriter().bytes(1, peer.bytes());
  }

  /** Reads the ID of a peer; its addresses are ignored. */
  static @Nullable PeerId readPeer(ProtobufReader in) {
    PeerId peer = null;
    while (in.next()) {
      if (in.field() == 1) {
        peer = new PeerId(in.bytes());
      }
    }
    return peer;
  }
}
