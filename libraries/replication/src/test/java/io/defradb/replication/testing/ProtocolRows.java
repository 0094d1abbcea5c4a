package io.defradb.replication.testing;

import io.defradb.replication.protocol.rpc.Protocol;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Relates the rows of the access matrix to the descriptors of protocols. */
public final class ProtocolRows {
  /** The protocols that libp2p serves itself. They know no documents. */
  public static final Set<String> OF_LIBP2P =
      Set.of(
          "/ipfs/id/1.0.0",
          "/ipfs/id/push/1.0.0",
          "/ipfs/ping/1.0.0",
          "/ipfs/lan/kad/1.0.0",
          "/libp2p/autonat/1.0.0",
          "/libp2p/autonat/2/dial-back",
          "/libp2p/autonat/2/dial-request",
          "/libp2p/circuit/relay/0.2.0/stop",
          "/libp2p/dcutr");

  /** The protocols that carry calls, topics and announcements, and so have no descriptor. */
  public static final Set<String> CARRIERS =
      Set.of(
          "/defra/0.0.1", "/meshsub/1.2.0", "/meshsub/1.1.0", "/meshsub/1.0.0", "/floodsub/1.0.0");

  private ProtocolRows() {}

  /**
   * Returns the protocol IDs, calls and topics that a {@link PeerWay} or a {@link PeerProbe} tests.
   */
  public static Set<String> tested() {
    Set<String> tested = new TreeSet<>();
    Stream.of(PeerWay.values()).map(PeerWay::carriers).forEach(tested::addAll);
    Stream.of(PeerProbe.values()).map(PeerProbe::carriers).forEach(tested::addAll);
    return tested;
  }

  /** Returns the protocol IDs, calls and topics of descriptors, with their {@link #CARRIERS}. */
  public static Set<String> described(List<Protocol<?, ?>> protocols) {
    Set<String> names = new TreeSet<>(CARRIERS);
    for (Protocol<?, ?> protocol : protocols) {
      String prefix =
          switch (protocol.transport()) {
            case MESSAGE, STREAM -> "";
            case CALL -> "call ";
            case TOPIC, SEALED_TOPIC -> "topic ";
          };
      protocol.ids().forEach(id -> names.add(prefix + id));
    }
    return names;
  }
}
