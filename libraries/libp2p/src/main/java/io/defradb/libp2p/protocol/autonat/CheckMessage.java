package io.defradb.libp2p.protocol.autonat;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.protobuf.ProtobufReader;
import io.defradb.libp2p.protobuf.ProtobufWriter;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * A protobuf message of libp2p's AutoNAT v2, the protocol by which a peer tests whether one of its
 * addresses is publicly reachable. Exactly one field of {@code {1: request, 2: response, 3: data
 * request, 4: data}} is set.
 */
sealed interface CheckMessage {
  int BYTES_MAX = 8192;

  /** Maximum number of addresses in a request; further ones are ignored. */
  int ADDRESSES_MAX = 50;

  /** Bytes of data in one message. */
  int DATA_BYTES_MAX = 4096;

  /** The status of a response, which indicates whether the request was served. */
  enum Status {
    INTERNAL_ERROR(0),
    /** The peer has too many requests. */
    REJECTED(100),
    /** The peer cannot dial any of the addresses. */
    DIAL_REFUSED(101),
    OK(200);

    private final int code;

    Status(int code) {
      this.code = code;
    }
  }

  /** The result of a dial. */
  enum DialStatus {
    UNUSED(0),
    DIAL_ERROR(100),
    /** The dial succeeded, but the number did not arrive. */
    DIAL_BACK_ERROR(101),
    OK(200);

    private final int code;

    DialStatus(int code) {
      this.code = code;
    }
  }

  /**
   * Asks a peer to dial the first of the addresses that it can dial, {@code {1: repeated addrs, 2:
   * fixed64 nonce}}.
   *
   * @param addresses in binary; some may be unknown to the receiver
   * @param nonce a random number that the peer sends over the new connection
   */
  record Request(List<Bytes> addresses, long nonce) implements CheckMessage {
    public Request {
      addresses = List.copyOf(addresses);
    }

    @Override
    public Bytes encode() {
      var request = new ProtobufWriter();
      addresses.forEach(address -> request.bytes(1, address));
      return new ProtobufWriter().message(1, request.fixed64(2, nonce)).toBytes();
    }
  }

  /**
   * Reports the result, {@code {1: status, 2: addrIdx, 3: dialStatus}}.
   *
   * @param index position of the address that was dialled
   */
  record Response(Status status, int index, DialStatus dialStatus) implements CheckMessage {
    static Response refused(Status status) {
      return new Response(status, 0, DialStatus.UNUSED);
    }

    @Override
    public Bytes encode() {
      var response =
          new ProtobufWriter().varint(1, status.code).varint(2, index).varint(3, dialStatus.code);
      return new ProtobufWriter().message(2, response).toBytes();
    }
  }

  /**
   * Requests data before the peer dials an IP from which the client is not connected, {@code {1:
   * addrIdx, 2: numBytes}}. This cost prevents amplification attacks on other hosts.
   */
  record DataRequest(int index, long count) implements CheckMessage {
    @Override
    public Bytes encode() {
      var request = new ProtobufWriter().varint(1, index).varint(2, count);
      return new ProtobufWriter().message(3, request).toBytes();
    }
  }

  /** Sends requested data without meaning, {@code {1: data}}. */
  record Data(Bytes bytes) implements CheckMessage {
    @Override
    public Bytes encode() {
      return new ProtobufWriter().message(4, new ProtobufWriter().bytes(1, bytes)).toBytes();
    }
  }

  Bytes encode();

  /** Decodes a message. Throws {@code PEER_FAULT} if it is malformed or has unknown codes. */
  static CheckMessage decode(Bytes message) {
    CheckMessage decoded = null;
    var in = new ProtobufReader(message);
    while (in.next()) {
      switch (in.field()) {
        case 1 -> decoded = request(in.message());
        case 2 -> decoded = response(in.message());
        case 3 -> decoded = dataRequest(in.message());
        case 4 -> decoded = data(in.message());
        default -> {}
      }
    }
    if (decoded == null) {
      throw new DefraException(ErrorCode.PEER_FAULT, "empty AutoNAT message");
    }
    return decoded;
  }

  private static Request request(ProtobufReader in) {
    List<Bytes> addresses = new ArrayList<>();
    long nonce = 0;
    while (in.next()) {
      if (in.field() == 1 && addresses.size() < ADDRESSES_MAX) {
        addresses.add(in.bytes());
      } else if (in.field() == 2) {
        nonce = in.fixed64();
      }
    }
    return new Request(addresses, nonce);
  }

  private static Response response(ProtobufReader in) {
    long status = 0;
    long index = 0;
    long dialStatus = 0;
    while (in.next()) {
      switch (in.field()) {
        case 1 -> status = in.varint();
        case 2 -> index = in.varint();
        case 3 -> dialStatus = in.varint();
        default -> {}
      }
    }
    return new Response(status(status), index(index), dialStatus(dialStatus));
  }

  private static DataRequest dataRequest(ProtobufReader in) {
    long index = 0;
    long count = 0;
    while (in.next()) {
      switch (in.field()) {
        case 1 -> index = in.varint();
        case 2 -> count = in.varint();
        default -> {}
      }
    }
    return new DataRequest(index(index), count);
  }

  private static Data data(ProtobufReader in) {
    Bytes bytes = Bytes.EMPTY;
    while (in.next()) {
      if (in.field() == 1) {
        bytes = in.bytes();
      }
    }
    return new Data(bytes);
  }

  private static int index(long index) {
    if (index < 0 || index >= ADDRESSES_MAX) {
      throw new DefraException(ErrorCode.PEER_FAULT, "AutoNAT message about an unknown address");
    }
    return (int) index;
  }

  private static Status status(long code) {
    for (Status status : Status.values()) {
      if (status.code == code) {
        return status;
      }
    }
    throw unknown(code);
  }

  private static DialStatus dialStatus(long code) {
    for (DialStatus status : DialStatus.values()) {
      if (status.code == code) {
        return status;
      }
    }
    throw unknown(code);
  }

  private static DefraException unknown(long code) {
    return new DefraException(ErrorCode.PEER_FAULT, "unknown AutoNAT status", "Code", code);
  }
}
