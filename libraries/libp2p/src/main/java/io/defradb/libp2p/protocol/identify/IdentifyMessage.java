package io.defradb.libp2p.protocol.identify;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.protobuf.ProtobufReader;
import io.defradb.libp2p.protobuf.ProtobufWriter;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The protobuf message of libp2p's identify protocol, in which a peer reports its public key,
 * addresses and supported protocols. Protobuf fields: {@code {1: publicKey, 2: repeated
 * listenAddrs, 3: repeated protocols, 4: observedAddr, 5: protocolVersion, 6: agentVersion, 8:
 * signedPeerRecord}}. A push may contain only the changed fields; a missing field is {@code null}
 * or empty.
 *
 * @param listenAddresses encoded multiaddrs, which may use protocols unknown to this node
 * @param signedPeerRecord an encoded envelope
 */
record IdentifyMessage(
    @Nullable Bytes publicKey,
    List<Bytes> listenAddresses,
    List<String> protocols,
    @Nullable Bytes observedAddress,
    @Nullable String protocolVersion,
    @Nullable String agentVersion,
    @Nullable Bytes signedPeerRecord) {
  static final IdentifyMessage EMPTY =
      new IdentifyMessage(null, List.of(), List.of(), null, null, null, null);

  /** Maximum number of addresses, and of protocols. A message with more is rejected. */
  static final int REPEATED_MAX = 1000;

  IdentifyMessage {
    listenAddresses = List.copyOf(listenAddresses);
    protocols = List.copyOf(protocols);
  }

  /** Decodes a message. Throws {@code PEER_FAULT} if it is malformed. */
  static IdentifyMessage decode(Bytes message) {
    return EMPTY.plus(message);
  }

  /**
   * Returns this message merged with a further part, whose single-valued fields take precedence.
   */
  IdentifyMessage plus(Bytes part) {
    Bytes key = publicKey;
    List<Bytes> addresses = new ArrayList<>(listenAddresses);
    List<String> names = new ArrayList<>(protocols);
    Bytes observed = observedAddress;
    String version = protocolVersion;
    String agent = agentVersion;
    Bytes record = signedPeerRecord;
    var in = new ProtobufReader(part);
    while (in.next()) {
      switch (in.field()) {
        case 1 -> key = in.bytes();
        case 2 -> addresses.add(in.bytes());
        case 3 -> names.add(in.text());
        case 4 -> observed = in.bytes();
        case 5 -> version = in.text();
        case 6 -> agent = in.text();
        case 8 -> record = in.bytes();
        default -> {}
      }
    }
    if (addresses.size() > REPEATED_MAX || names.size() > REPEATED_MAX) {
      throw new DefraException(ErrorCode.PEER_FAULT, "identify message too long");
    }
    return new IdentifyMessage(key, addresses, names, observed, version, agent, record);
  }

  Bytes encode() {
    var out = new ProtobufWriter();
    if (publicKey != null) {
      out.bytes(1, publicKey);
    }
    listenAddresses.forEach(address -> out.bytes(2, address));
    protocols.forEach(protocol -> out.text(3, protocol));
    if (observedAddress != null) {
      out.bytes(4, observedAddress);
    }
    if (protocolVersion != null) {
      out.text(5, protocolVersion);
    }
    if (agentVersion != null) {
      out.text(6, agentVersion);
    }
    if (signedPeerRecord != null) {
      out.bytes(8, signedPeerRecord);
    }
    return out.toBytes();
  }

  IdentifyMessage withoutRecord() {
    return new IdentifyMessage(
        publicKey,
        listenAddresses,
        protocols,
        observedAddress,
        protocolVersion,
        agentVersion,
        null);
  }

  static IdentifyMessage ofRecord(Bytes signedPeerRecord) {
    return new IdentifyMessage(null, List.of(), List.of(), null, null, null, signedPeerRecord);
  }
}
