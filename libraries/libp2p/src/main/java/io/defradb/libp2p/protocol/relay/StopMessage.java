package io.defradb.libp2p.protocol.relay;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protobuf.ProtobufReader;
import io.defradb.libp2p.protobuf.ProtobufWriter;
import io.defradb.multiformats.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A message of the stop protocol of libp2p circuit relay v2: a relay's offer of an inbound
 * connection to the target peer, or that peer's response. Protobuf fields: {@code {1: type, 2:
 * peer, 3: limit, 4: status}}.
 *
 * @param peer the peer that wants to connect, in a {@link Type#CONNECT}
 * @param status {@link RelayStatus#UNKNOWN} except in a {@link Type#STATUS}
 */
record StopMessage(Type type, @Nullable PeerId peer, CircuitLimit limit, RelayStatus status) {
  /** The type of a message. Its ordinal is the encoded number. */
  enum Type {
    CONNECT,
    STATUS
  }

  static StopMessage connect(PeerId peer, CircuitLimit limit) {
    return new StopMessage(Type.CONNECT, peer, limit, RelayStatus.UNKNOWN);
  }

  static StopMessage status(RelayStatus status) {
    return new StopMessage(Type.STATUS, null, CircuitLimit.NONE, status);
  }

  Bytes encode() {
    var out = new ProtobufWriter().varint(1, type.ordinal());
    if (peer != null) {
      out.message(2, HopMessage.writePeer(peer));
    }
    if (limit.isLimited()) {
      out.message(3, limit.write());
    }
    if (status != RelayStatus.UNKNOWN) {
      out.varint(4, status.code());
    }
    return out.toBytes();
  }

  /**
   * Decodes a message. Throws {@code PEER_FAULT} or {@code INVALID_ARGUMENT} if it is malformed.
   */
  static StopMessage decode(Bytes message) {
    long type = -1;
    PeerId peer = null;
    CircuitLimit limit = CircuitLimit.NONE;
    RelayStatus status = RelayStatus.UNKNOWN;
    var in = new ProtobufReader(message);
    while (in.next()) {
      switch (in.field()) {
        case 1 -> type = in.varint();
        case 2 -> peer = HopMessage.readPeer(in.message());
        case 3 -> limit = CircuitLimit.read(in.message());
        case 4 -> status = RelayStatus.of(in.varint());
        default -> {}
      }
    }
    if (type < 0 || type >= Type.values().length) {
      throw new DefraException(ErrorCode.PEER_FAULT, "unknown type of relay message");
    }
    return new StopMessage(Type.values()[(int) type], peer, limit, status);
  }
}
