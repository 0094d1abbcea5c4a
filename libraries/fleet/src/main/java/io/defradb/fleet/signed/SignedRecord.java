package io.defradb.fleet.signed;

import io.defradb.crypto.Signer;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import java.util.Arrays;
import java.util.Locale;

/**
 * Bytes with the signature of a key. The signature also covers the kind of the record and the ID of
 * the fleet, so it is valid nowhere else.
 *
 * @param issuer the public key, in the form of a peer ID
 */
public record SignedRecord(Bytes payload, PeerId issuer, Bytes signature) {
  private static final int FINGERPRINT_BYTES = 8;

  /** The kind of a record's payload. */
  public enum Kind {
    KEY,
    CHARTER,
    CERTIFICATE,
    DESCRIPTION,
    REVOCATION,
    ASSIGNMENT,
    IDENTITY
  }

  /** Signs a payload. */
  public static SignedRecord sign(Kind kind, Bytes fleet, Bytes payload, Signer key) {
    return new SignedRecord(
        payload, PeerId.of(key.publicKey()), Bytes.wrap(key.sign(message(kind, fleet, payload))));
  }

  private static byte[] message(Kind kind, Bytes fleet, Bytes payload) {
    return new Fields()
        .put("defradb-fleet", fleet)
        .put("kind", kind.name().toLowerCase(Locale.ROOT))
        .put("payload", payload)
        .encode()
        .unsafeArray();
  }

  /** Returns whether the issuer has signed the payload as this kind of record of the fleet. */
  public boolean isSigned(Kind kind, Bytes fleet) {
    return issuer
        .publicKey()
        .filter(key -> key.verifies(message(kind, fleet, payload), signature.unsafeArray()))
        .isPresent();
  }

  /** Returns a short hash, by which members notice that their records differ. */
  public static Bytes fingerprint(Bytes bytes) {
    return Bytes.wrap(Arrays.copyOf(Sha256.hash(bytes.unsafeArray()), FINGERPRINT_BYTES));
  }

  /** Decodes a record without checking its signature. */
  public static SignedRecord of(Fields fields) {
    return new SignedRecord(
        fields.bytes("payload"), fields.peer("issuer"), fields.bytes("signature"));
  }

  public Fields toFields() {
    return new Fields().put("payload", payload).put("issuer", issuer).put("signature", signature);
  }
}
