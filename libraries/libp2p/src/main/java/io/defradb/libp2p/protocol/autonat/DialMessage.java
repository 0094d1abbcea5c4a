package io.defradb.libp2p.protocol.autonat;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protobuf.ProtobufReader;
import io.defradb.libp2p.protobuf.ProtobufWriter;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A protobuf message of libp2p's AutoNAT v1: a request to dial the sender back, or the result of
 * that dial. Protobuf fields: {@code {1: type, 2: {1: {1: id, 2: repeated addrs}}, 3: {1: status,
 * 2: statusText, 3: addr}}}.
 */
sealed interface DialMessage {
  /** Maximum number of addresses; further ones are ignored. */
  int ADDRESSES_MAX = 16;

  /** The result of a request. */
  enum Status {
    OK(0),
    DIAL_ERROR(100),
    DIAL_REFUSED(101),
    BAD_REQUEST(200),
    INTERNAL_ERROR(300);

    private final int code;

    Status(int code) {
      this.code = code;
    }

    static Status of(long code) {
      for (Status status : values()) {
        if (status.code == code) {
          return status;
        }
      }
      return INTERNAL_ERROR;
    }
  }

  /** Asks a peer to dial the sender at one of the addresses. */
  record Request(PeerId sender, List<Multiaddr> addresses) implements DialMessage {
    public Request {
      addresses = List.copyOf(addresses);
    }

    @Override
    public Bytes encode() {
      var peer = new ProtobufWriter().bytes(1, sender.bytes());
      addresses.forEach(address -> peer.bytes(2, address.toBytes()));
      return new ProtobufWriter()
          .varint(1, 0)
          .message(2, new ProtobufWriter().message(1, peer))
          .toBytes();
    }
  }

  /**
   * Reports the result.
   *
   * @param reached the address at which the dial succeeded
   */
  record Response(Status status, @Nullable Multiaddr reached) implements DialMessage {
    @Override
    public Bytes encode() {
      var response = new ProtobufWriter().varint(1, status.code);
      if (reached != null) {
        response.bytes(3, reached.toBytes());
      }
      return new ProtobufWriter().varint(1, 1).message(3, response).toBytes();
    }
  }

  Bytes encode();

  /**
   * Decodes a message. Throws {@code PEER_FAULT} or {@code INVALID_ARGUMENT} if it is malformed.
   */
  static DialMessage decode(Bytes message) {
    DialMessage decoded = null;
    var in = new ProtobufReader(message);
    while (in.next()) {
      switch (in.field()) {
        case 2 -> decoded = request(in.message());
        case 3 -> decoded = response(in.message());
        default -> {}
      }
    }
    if (decoded == null) {
      throw new DefraException(ErrorCode.PEER_FAULT, "empty AutoNAT message");
    }
    return decoded;
  }

  private static Request request(ProtobufReader dial) {
    Optional<PeerId> sender = Optional.empty();
    List<Multiaddr> addresses = new ArrayList<>();
    while (dial.next()) {
      if (dial.field() == 1) {
        ProtobufReader peer = dial.message();
        while (peer.next()) {
          if (peer.field() == 1) {
            sender = Optional.of(new PeerId(peer.bytes()));
          } else if (peer.field() == 2 && addresses.size() < ADDRESSES_MAX) {
            Multiaddr.read(peer.bytes()).ifPresent(addresses::add);
          }
        }
      }
    }
    return new Request(
        sender.orElseThrow(
            () -> new DefraException(ErrorCode.PEER_FAULT, "AutoNAT request without a peer ID")),
        addresses);
  }

  private static Response response(ProtobufReader in) {
    Status status = Status.OK;
    Multiaddr reached = null;
    while (in.next()) {
      switch (in.field()) {
        case 1 -> status = Status.of(in.varint());
        case 3 -> reached = Multiaddr.read(in.bytes()).orElse(null);
        default -> {}
      }
    }
    return new Response(status, reached);
  }
}
