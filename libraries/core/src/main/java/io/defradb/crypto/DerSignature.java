package io.defradb.crypto;

import java.io.IOException;
import java.math.BigInteger;
import org.bouncycastle.crypto.signers.PlainDSAEncoding;
import org.bouncycastle.crypto.signers.StandardDSAEncoding;
import org.jspecify.annotations.Nullable;

/**
 * Converts ECDSA signatures between the compact 64-byte form and ASN.1 DER. On 256-bit curves, the
 * compact form is r and s with 32 bytes each, and minimal DER is {@code 30 len 02 len r 02 len s}.
 */
final class DerSignature {
  static final int COMPACT_BYTES = 64;

  /** Larger input is rejected before parsing, so that nested values cannot exhaust the stack. */
  private static final int DER_BYTES_MAX = 72;

  /** The upper bound of r and s, exclusive. */
  private static final BigInteger BOUND =
      BigInteger.ONE.shiftLeft(4 * COMPACT_BYTES).subtract(BigInteger.ONE);

  private DerSignature() {}

  static byte[] encode(byte[] compact) {
    BigInteger[] scalars = PlainDSAEncoding.INSTANCE.decode(BOUND, compact);
    try {
      return StandardDSAEncoding.INSTANCE.encode(BOUND, scalars[0], scalars[1]);
    } catch (IOException e) {
      throw new AssertionError("encoding writes to memory", e);
    }
  }

  /** Returns the compact form, or null if the input is not a minimal DER signature. */
  static byte @Nullable [] decode(byte[] der) {
    if (der.length > DER_BYTES_MAX) {
      return null;
    }
    try {
      BigInteger[] scalars = StandardDSAEncoding.INSTANCE.decode(BOUND, der);
      return PlainDSAEncoding.INSTANCE.encode(BOUND, scalars[0], scalars[1]);
    } catch (IOException | RuntimeException e) { // the parser throws several kinds
      return null;
    }
  }
}
