package io.defradb.crypto;

import fr.acinq.secp256k1.Secp256k1CFunctions;
import io.defradb.multiformats.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Creates and verifies ECDSA signatures on the curve secp256k1, the default for identities. It uses
 * libsecp256k1 if there is a native library for the platform, otherwise Bouncy Castle, which is
 * about ten times slower. Both return the same signatures: nonces as in RFC 6979, low S.
 *
 * <p>This class calls the native functions directly, without their Kotlin wrapper, which cannot be
 * on the module path. They reject an argument by throwing the wrapper's exception, or a {@link
 * NoClassDefFoundError} if the wrapper is absent. All threads share one context, which is read-only
 * after its creation.
 */
final class Secp256k1 {
  private static final int SECRET_BYTES = 32;

  private Secp256k1() {}

  /**
   * Holds the library, which is loaded at its first use; commands without signatures never load it.
   */
  private static final class Library {
    static final boolean IS_LOADED = NativeLibrary.load();
    static final long CONTEXT =
        IS_LOADED
            ? Secp256k1CFunctions.secp256k1_context_create(
                Secp256k1CFunctions.SECP256K1_CONTEXT_SIGN
                    | Secp256k1CFunctions.SECP256K1_CONTEXT_VERIFY)
            : 0;
  }

  /**
   * Returns whether the bytes are a valid private key: a number from 1 to the order of the curve,
   * exclusive.
   */
  static boolean isSecret(byte[] secret) {
    if (secret.length != SECRET_BYTES) {
      return false;
    }
    return Library.IS_LOADED
        ? Secp256k1CFunctions.secp256k1_ec_seckey_verify(Library.CONTEXT, secret) == 1
        : Secp256k1Fallback.isSecret(secret);
  }

  /** Returns the compressed public key of a valid private key. */
  static byte[] publicPoint(byte[] secret) {
    byte[] uncompressed =
        Library.IS_LOADED
            ? Secp256k1CFunctions.secp256k1_ec_pubkey_create(Library.CONTEXT, secret)
            : Secp256k1Fallback.publicPoint(secret);
    return CurvePoints.compress(uncompressed);
  }

  /** Returns the point as {@code 04 x y}. Throws {@code INVALID_KEY}. */
  static byte[] uncompressed(byte[] point) {
    if (!Library.IS_LOADED) {
      return Secp256k1Fallback.uncompressed(point);
    }
    if (point.length != 33 && point.length != 65) {
      throw CurvePoints.invalid(null);
    }
    byte[] parsed = nativeParse(point);
    if (parsed == null) {
      throw CurvePoints.invalid(null);
    }
    return parsed;
  }

  /** Signs a digest of 32 bytes and returns r and s. */
  static byte[] sign(byte[] digest, byte[] secret) {
    return Library.IS_LOADED
        ? Secp256k1CFunctions.secp256k1_ecdsa_sign(
            Library.CONTEXT, digest, secret, /* ndata= */ null)
        : Secp256k1Fallback.sign(digest, secret);
  }

  /** Returns a signature of {@link #sign} as ASN.1 DER. */
  static byte[] toDer(byte[] compact) {
    return Library.IS_LOADED
        ? Secp256k1CFunctions.secp256k1_compact_to_der(Library.CONTEXT, compact)
        : DerSignature.encode(compact);
  }

  /**
   * Verifies a signature.
   *
   * @param compact r and s; both a high and a low s are valid
   */
  static boolean verifies(byte[] compact, byte[] digest, Bytes point) {
    if (!Library.IS_LOADED) {
      return Secp256k1Fallback.verifies(compact, digest, point.unsafeArray());
    }
    try {
      byte[] low = compact.clone();
      Secp256k1CFunctions.secp256k1_ecdsa_signature_normalize(Library.CONTEXT, compact, low);
      return Secp256k1CFunctions.secp256k1_ecdsa_verify(
              Library.CONTEXT, low, digest, point.unsafeArray())
          == 1;
    } catch (RuntimeException | NoClassDefFoundError e) { // r or s is out of range
      return false;
    }
  }

  private static byte @Nullable [] nativeParse(byte[] point) {
    try {
      return Secp256k1CFunctions.secp256k1_ec_pubkey_parse(Library.CONTEXT, point);
    } catch (RuntimeException | NoClassDefFoundError e) { // the point is not on the curve
      return null;
    }
  }
}
