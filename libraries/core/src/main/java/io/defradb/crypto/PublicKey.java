package io.defradb.crypto;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import java.util.function.BiPredicate;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * A public key, which verifies signatures.
 *
 * @param raw canonical form: 33 bytes, compressed, for secp256k1 and secp256r1; 32 bytes for
 *     Ed25519
 */
@PublicApi
public record PublicKey(KeyType type, Bytes raw) {

  /** Creates a key from canonical bytes that are known to be valid. */
  static PublicKey ofPoint(KeyType type, byte[] raw) {
    return new PublicKey(type, Bytes.wrap(raw));
  }

  /** Parses the bytes of a key; points can be compressed or not. Throws {@code INVALID_KEY}. */
  public static PublicKey of(KeyType type, byte[] bytes) {
    return switch (type) {
      case SECP256K1 -> ofPoint(type, CurvePoints.compress(Secp256k1.uncompressed(bytes)));
      case SECP256R1 -> ofPoint(type, CurvePoints.compress(CurvePoints.secp256r1(bytes)));
      case ED25519 -> {
        if (bytes.length != Ed25519.PUBLIC_KEY_SIZE) {
          throw new DefraException(ErrorCode.INVALID_KEY, "invalid Ed25519 public key length");
        }
        yield ofPoint(type, bytes.clone());
      }
    };
  }

  /** Parses a hexadecimal public key, with digits of any case. Throws {@code INVALID_KEY}. */
  public static PublicKey parse(KeyType type, String hex) {
    return of(type, bytes(hex));
  }

  /**
   * Parses a hexadecimal public key of the named type. Invalid digits are reported before an
   * unknown type.
   */
  public static PublicKey parse(String type, String hex) {
    byte[] bytes = bytes(hex);
    return of(KeyType.byWord(type), bytes);
  }

  private static byte[] bytes(String hex) {
    try {
      return HexText.parse(hex);
    } catch (HexText.InvalidHexException e) {
      throw new DefraException(ErrorCode.INVALID_KEY, "failed to parse ephemeral public key", e);
    }
  }

  /** Returns the key in hexadecimal, as in tokens and signature blocks. */
  public String text() {
    return raw.toHex();
  }

  /**
   * Returns the uncompressed point, {@code 04 x y} with 65 bytes; for Ed25519 the usual 32 bytes.
   */
  public byte[] uncompressed() {
    return switch (type) {
      case SECP256K1 -> Secp256k1.uncompressed(raw.unsafeArray());
      case SECP256R1 -> CurvePoints.secp256r1(raw.unsafeArray());
      case ED25519 -> raw.toArray();
    };
  }

  /** Verifies a signature by {@link Signer#sign}. */
  public boolean verifies(byte[] message, byte[] signature) {
    return switch (type) {
      case SECP256K1 -> verifiesDer(raw, message, signature);
      case ED25519 -> verifiesEd25519(message, signature);
      case SECP256R1 -> throw KeyType.unsupported(type.word());
    };
  }

  /** Returns {@link #verifies} for repeated use. It decompresses the key's point only once. */
  public BiPredicate<byte[], byte[]> verifier() {
    if (type != KeyType.SECP256K1) {
      return this::verifies;
    }
    Bytes point = Bytes.wrap(uncompressed());
    return (message, signature) -> verifiesDer(point, message, signature);
  }

  private static boolean verifiesDer(Bytes point, byte[] message, byte[] signature) {
    byte[] compact = DerSignature.decode(signature);
    return compact != null && Secp256k1.verifies(compact, Sha256.hash(message), point);
  }

  /** Verifies a signature by {@link PrivateKey#signCompact}. */
  public boolean verifiesCompact(byte[] message, byte[] signature) {
    return switch (type) {
      case SECP256K1 ->
          signature.length == DerSignature.COMPACT_BYTES
              && Secp256k1.verifies(signature, Sha256.hash(message), raw);
      case ED25519 -> verifiesEd25519(message, signature);
      case SECP256R1 -> throw KeyType.unsupported(type.word());
    };
  }

  private boolean verifiesEd25519(byte[] message, byte[] signature) {
    return signature.length == Ed25519.SIGNATURE_SIZE
        && Ed25519.verify(signature, 0, raw.unsafeArray(), 0, message, 0, message.length);
  }

  @Override
  public String toString() {
    return type.word() + ":" + text();
  }
}
