package io.defradb.libp2p.peer;

import io.defradb.api.PublicApi;
import io.defradb.crypto.Signer;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.protobuf.ProtobufReader;
import io.defradb.libp2p.protobuf.ProtobufWriter;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Varint;
import java.io.ByteArrayOutputStream;

/**
 * A libp2p signed envelope: a payload, such as a peer record, together with its signature and the
 * signer's public key. Protobuf fields: {@code {1: PublicKey, 2: payload_type, 3: payload, 5:
 * signature}}. The signature covers {@code lp(domain) | lp(payload_type) | lp(payload)}, where lp
 * is length-prefixed, so that a signature made for another purpose is invalid (libp2p RFC 0002).
 *
 * @param key the signer's key as a {@code PublicKey} message
 */
@PublicApi
public record Envelope(Bytes key, Bytes payloadType, Bytes payload, Bytes signature) {

  public static Envelope seal(Signer signer, String domain, Bytes payloadType, Bytes payload) {
    byte[] signature = signer.sign(signedBytes(domain, payloadType, payload));
    return new Envelope(
        PeerKeys.encode(signer.publicKey()), payloadType, payload, Bytes.wrap(signature));
  }

  /**
   * Decodes an envelope without verifying its signature. Throws {@code PEER_FAULT} if it is
   * malformed.
   */
  public static Envelope decode(Bytes message) {
    Bytes key = Bytes.EMPTY;
    Bytes type = Bytes.EMPTY;
    Bytes payload = Bytes.EMPTY;
    Bytes signature = Bytes.EMPTY;
    var in = new ProtobufReader(message);
    while (in.next()) {
      switch (in.field()) {
        case 1 -> key = in.bytes();
        case 2 -> type = in.bytes();
        case 3 -> payload = in.bytes();
        case 5 -> signature = in.bytes();
        default -> {}
      }
    }
    return new Envelope(key, type, payload, signature);
  }

  public Bytes encode() {
    return new ProtobufWriter()
        .bytes(1, key)
        .bytes(2, payloadType)
        .bytes(3, payload)
        .bytes(5, signature)
        .toBytes();
  }

  /**
   * Verifies the signature for the given domain and returns the signer's ID. Throws {@code
   * SIGNATURE_INVALID}.
   */
  public PeerId verifiedSigner(String domain) {
    byte[] signed = signedBytes(domain, payloadType, payload);
    if (!PeerKey.decode(key).verifies(signed, signature.unsafeArray())) {
      throw new DefraException(ErrorCode.SIGNATURE_INVALID, "the envelope's signature is invalid");
    }
    return PeerId.ofKeyMessage(key);
  }

  private static byte[] signedBytes(String domain, Bytes payloadType, Bytes payload) {
    var out = new ByteArrayOutputStream();
    for (Bytes part : new Bytes[] {Bytes.utf8(domain), payloadType, payload}) {
      out.writeBytes(Varint.encode(part.length()));
      out.writeBytes(part.unsafeArray());
    }
    return out.toByteArray();
  }
}
