package io.defradb.libp2p.peer;

import io.defradb.crypto.KeyType;
import io.defradb.crypto.PublicKey;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.protobuf.ProtobufReader;
import io.defradb.multiformats.Bytes;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.X509EncodedKeySpec;

/**
 * Verifies signatures with the public key of a libp2p peer, of any key type that libp2p defines.
 * See the peer id specification, "Keys". This node's own key is an Ed25519 or secp256k1 key; RSA
 * and ECDSA keys of peers can be verified, too.
 */
@FunctionalInterface
public interface PeerKey {
  /** Returns whether the signature is valid; false for a malformed one, too. */
  boolean verifies(byte[] message, byte[] signature);

  /**
   * Decodes a {@code PublicKey} message. Throws {@code INVALID_KEY} for an unknown type or an
   * unusable key and {@code PEER_FAULT} for a malformed message.
   */
  static PeerKey decode(Bytes message) {
    long type = -1;
    Bytes data = Bytes.EMPTY;
    var in = new ProtobufReader(message);
    while (in.next()) {
      switch (in.field()) {
        case PeerKeys.TYPE -> type = in.varint();
        case PeerKeys.DATA -> data = in.bytes();
        default -> {}
      }
    }
    if (type == PeerKeys.ED25519) {
      return PublicKey.of(KeyType.ED25519, data.unsafeArray())::verifies;
    }
    if (type == PeerKeys.SECP256K1) {
      return PublicKey.of(KeyType.SECP256K1, data.unsafeArray())::verifies;
    }
    if (type == PeerKeys.RSA) {
      return JavaKey.rsa(data);
    }
    if (type == PeerKeys.ECDSA) {
      return JavaKey.ecdsa(data);
    }
    throw new DefraException(ErrorCode.INVALID_KEY, "unknown type of peer key", "Type", type);
  }

  /** A key encoded as a SubjectPublicKeyInfo, whose SHA-256 signatures the JDK verifies. */
  record JavaKey(java.security.PublicKey key, String algorithm) implements PeerKey {
    /** Smaller keys are insecure; larger ones make verification too expensive. */
    private static final int RSA_BITS_MIN = 2048;

    private static final int RSA_BITS_MAX = 8192;
    private static final int BYTES_MAX = 2048;

    static PeerKey rsa(Bytes data) {
      java.security.PublicKey key = read("RSA", data);
      int bits = ((RSAPublicKey) key).getModulus().bitLength();
      if (bits < RSA_BITS_MIN || bits > RSA_BITS_MAX) {
        throw new DefraException(
            ErrorCode.INVALID_KEY, "RSA keys of peers have 2048 to 8192 bits", "Bits", bits);
      }
      return new JavaKey(key, "SHA256withRSA");
    }

    static PeerKey ecdsa(Bytes data) {
      return new JavaKey(read("EC", data), "SHA256withECDSA");
    }

    private static java.security.PublicKey read(String family, Bytes data) {
      if (data.length() > BYTES_MAX) {
        throw new DefraException(ErrorCode.INVALID_KEY, "the peer key is too long");
      }
      try {
        var encoded = new X509EncodedKeySpec(data.unsafeArray());
        return KeyFactory.getInstance(family).generatePublic(encoded);
      } catch (GeneralSecurityException e) {
        throw new DefraException(ErrorCode.INVALID_KEY, "the peer key is malformed", e);
      }
    }

    @Override
    public boolean verifies(byte[] message, byte[] signature) {
      try {
        Signature verifier = Signature.getInstance(algorithm);
        verifier.initVerify(key);
        verifier.update(message);
        return verifier.verify(signature);
      } catch (GeneralSecurityException e) {
        return false;
      }
    }
  }
}
