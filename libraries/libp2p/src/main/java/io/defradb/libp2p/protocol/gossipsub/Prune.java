package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.libp2p.protobuf.ProtobufReader;
import io.defradb.libp2p.protobuf.ProtobufWriter;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * A gossipsub PRUNE control message, which notifies the receiver that the sender has removed it
 * from its mesh for a topic. Protobuf fields: {@code {1: topic, 2: repeated {1: peerID, 2:
 * signedPeerRecord}, 3: backoff}}.
 *
 * @param peers other peers of the topic, as alternatives
 * @param backoffSeconds time during which the receiver must not send a GRAFT, 0 = unspecified
 */
record Prune(String topic, List<PrunedPeer> peers, long backoffSeconds) {
  /** Maximum number of peers; further ones are ignored. */
  static final int PEERS_MAX = 16;

  /** An alternative peer; {@code signedRecord} is an envelope with its addresses, or empty. */
  record PrunedPeer(Bytes peerId, Bytes signedRecord) {}

  Prune {
    peers = List.copyOf(peers);
  }

  ProtobufWriter write() {
    var out = new ProtobufWriter().text(1, topic);
    for (PrunedPeer peer : peers) {
      var entry = new ProtobufWriter().bytes(1, peer.peerId());
      if (!peer.signedRecord().isEmpty()) {
        entry.bytes(2, peer.signedRecord());
      }
      out.message(2, entry);
    }
    return backoffSeconds == 0 ? out : out.varint(3, backoffSeconds);
  }

  static Prune read(ProtobufReader in) {
    String topic = "";
    List<PrunedPeer> peers = new ArrayList<>();
    long backoffSeconds = 0;
    while (in.next()) {
      switch (in.field()) {
        case 1 -> topic = in.text();
        case 2 -> {
          if (peers.size() < PEERS_MAX) {
            peers.add(readPeer(in.message()));
          }
        }
        case 3 -> backoffSeconds = in.varint();
        default -> {}
      }
    }
    return new Prune(topic, peers, backoffSeconds);
  }

  private static PrunedPeer readPeer(ProtobufReader in) {
    Bytes peerId = Bytes.EMPTY;
    Bytes signedRecord = Bytes.EMPTY;
    while (in.next()) {
      switch (in.field()) {
        case 1 -> peerId = in.bytes();
        case 2 -> signedRecord = in.bytes();
        default -> {}
      }
    }
    return new PrunedPeer(peerId, signedRecord);
  }
}
