package io.defradb.libp2p.protocol.relay;

import io.defradb.crypto.Signer;
import io.defradb.libp2p.peer.Envelope;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protobuf.ProtobufWriter;
import io.defradb.multiformats.Bytes;

/**
 * A libp2p circuit relay's signed proof that it has granted a reservation to a peer until a given
 * time. Protobuf fields: {@code {1: relay, 2: peer, 3: expiration}}. This host issues vouchers,
 * which go-libp2p checks, and ignores those that it receives.
 *
 * @param expiry end of the reservation, in seconds since 1970
 */
record Voucher(PeerId relay, PeerId peer, long expiry) {
  private static final String DOMAIN = "libp2p-relay-rsvp";
  private static final Bytes PAYLOAD_TYPE = Bytes.hex("0302");

  /** Signs the voucher with the relay's key. */
  Envelope seal(Signer signer) {
    Bytes payload =
        new ProtobufWriter()
            .bytes(1, relay.bytes())
            .bytes(2, peer.bytes())
            .varint(3, expiry)
            .toBytes();
    return Envelope.seal(signer, DOMAIN, PAYLOAD_TYPE, payload);
  }
}
