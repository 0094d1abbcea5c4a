package io.defradb.libp2p.protocol.kad;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;

/**
 * A key in the XOR distance space of the Kademlia DHT: the SHA2-256 hash of a peer ID or of a
 * content key.
 */
record KadKey(Bytes hash) {
  static final int BITS = 256;

  static KadKey of(Bytes preimage) {
    return new KadKey(Cid.of(Cid.RAW, preimage.unsafeArray()).digest());
  }

  static KadKey of(PeerId peer) {
    return of(peer.bytes());
  }

  /**
   * Returns the number of leading bits that both have in common; more bits mean a smaller distance.
   */
  int commonBits(KadKey other) {
    for (int at = 0; at < BITS / 8; at++) {
      int difference = hash.unsignedAt(at) ^ other.hash.unsignedAt(at);
      if (difference != 0) {
        return at * 8 + Integer.numberOfLeadingZeros(difference) - 24;
      }
    }
    return BITS;
  }

  /** Compares the XOR distances to this key; negative if {@code a} is nearer. */
  int compareDistance(KadKey a, KadKey b) {
    for (int at = 0; at < BITS / 8; at++) {
      int own = hash.unsignedAt(at);
      int order = Integer.compare(own ^ a.hash.unsignedAt(at), own ^ b.hash.unsignedAt(at));
      if (order != 0) {
        return order;
      }
    }
    return 0;
  }
}
