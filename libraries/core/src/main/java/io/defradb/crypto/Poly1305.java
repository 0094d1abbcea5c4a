package io.defradb.crypto;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Computes the Poly1305 message authentication code for the ChaCha20-Poly1305 cipher of libp2p
 * Noise connections. It follows RFC 8439, section 2.5, for whole blocks of 16 bytes. It computes
 * modulo 2^130 - 5 in five limbs of 26 bits. No branch and no memory access depends on secret data.
 *
 * <p>The JDK's implementation takes three times as long on processors without AVX-512.
 */
final class Poly1305 {
  static final int BLOCK_BYTES = 16;

  private static final long LIMB = 0x3ff_ffff;
  private static final long BEYOND_BLOCK = 1 << 24; // 2^128, in the fifth limb
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final long r0;
  private final long r1;
  private final long r2;
  private final long r3;
  private final long r4;
  private final long sLow;
  private final long sHigh;
  private long h0;
  private long h1;
  private long h2;
  private long h3;
  private long h4;

  /**
   * Creates an authenticator for one message.
   *
   * @param key starts with a one-time key of 32 bytes
   */
  Poly1305(byte[] key) {
    long low = word(key, 0) & 0x0fff_fffc_0fff_ffffL;
    long high = word(key, 8) & 0x0fff_fffc_0fff_fffcL;
    r0 = low & LIMB;
    r1 = (low >>> 26) & LIMB;
    r2 = (low >>> 52 | high << 12) & LIMB;
    r3 = (high >>> 14) & LIMB;
    r4 = high >>> 40;
    sLow = word(key, 16);
    sHigh = word(key, 24);
  }

  /** Adds data, padded with zeros to whole blocks. */
  void update(byte[] in, int from, int length) {
    int whole = length - length % BLOCK_BYTES;
    blocks(in, from, from + whole);
    if (whole < length) {
      byte[] last = Arrays.copyOf(Arrays.copyOfRange(in, from + whole, from + length), BLOCK_BYTES);
      blocks(last, 0, BLOCK_BYTES);
    }
  }

  /** Adds a block of two numbers. */
  void update(long first, long second) {
    byte[] block = new byte[BLOCK_BYTES];
    LONGS.set(block, 0, first);
    LONGS.set(block, 8, second);
    blocks(block, 0, BLOCK_BYTES);
  }

  private void blocks(byte[] in, int from, int to) {
    // Limbs of the sum stay below 2^27 and products below 2^59, so nothing overflows.
    long s1 = r1 * 5;
    long s2 = r2 * 5;
    long s3 = r3 * 5;
    long s4 = r4 * 5;
    long a0 = h0;
    long a1 = h1;
    long a2 = h2;
    long a3 = h3;
    long a4 = h4;
    for (int at = from; at < to; at += BLOCK_BYTES) {
      long low = word(in, at);
      long high = word(in, at + 8);
      a0 += low & LIMB;
      a1 += (low >>> 26) & LIMB;
      a2 += (low >>> 52 | high << 12) & LIMB;
      a3 += (high >>> 14) & LIMB;
      a4 += high >>> 40 | BEYOND_BLOCK;
      long p0 = a0 * r0 + a1 * s4 + a2 * s3 + a3 * s2 + a4 * s1;
      long p1 = a0 * r1 + a1 * r0 + a2 * s4 + a3 * s3 + a4 * s2 + (p0 >>> 26);
      long p2 = a0 * r2 + a1 * r1 + a2 * r0 + a3 * s4 + a4 * s3 + (p1 >>> 26);
      long p3 = a0 * r3 + a1 * r2 + a2 * r1 + a3 * r0 + a4 * s4 + (p2 >>> 26);
      long p4 = a0 * r4 + a1 * r3 + a2 * r2 + a3 * r1 + a4 * r0 + (p3 >>> 26);
      a0 = (p0 & LIMB) + (p4 >>> 26) * 5;
      a1 = (p1 & LIMB) + (a0 >>> 26);
      a0 &= LIMB;
      a2 = p2 & LIMB;
      a3 = p3 & LIMB;
      a4 = p4 & LIMB;
    }
    h0 = a0;
    h1 = a1;
    h2 = a2;
    h3 = a3;
    h4 = a4;
  }

  /** Returns the tag of 16 bytes. The object cannot be used afterwards. */
  byte[] tag() {
    long c1 = h1;
    long c2 = h2 + (c1 >>> 26);
    long c3 = h3 + (c2 >>> 26);
    long c4 = h4 + (c3 >>> 26);
    long c0 = h0 + (c4 >>> 26) * 5;
    c1 = (c1 & LIMB) + (c0 >>> 26);
    c0 &= LIMB;
    c2 &= LIMB;
    c3 &= LIMB;
    c4 &= LIMB;

    // Subtract the modulus if the result is not negative.
    long d0 = c0 + 5;
    long d1 = c1 + (d0 >>> 26);
    long d2 = c2 + (d1 >>> 26);
    long d3 = c3 + (d2 >>> 26);
    long d4 = c4 + (d3 >>> 26) - (1 << 26);
    long isLess = d4 >> 63;
    c0 = choose(isLess, c0, d0 & LIMB);
    c1 = choose(isLess, c1, d1 & LIMB);
    c2 = choose(isLess, c2, d2 & LIMB);
    c3 = choose(isLess, c3, d3 & LIMB);
    c4 = choose(isLess, c4, d4 & LIMB);

    long low = c0 + (c1 << 26) + (c2 << 52);
    long high = (c2 >>> 12) + (c3 << 14) + (c4 << 40);
    long sum = low + sLow;
    long carry = (low & sLow | (low | sLow) & ~sum) >>> 63;
    byte[] tag = new byte[BLOCK_BYTES];
    LONGS.set(tag, 0, sum);
    LONGS.set(tag, 8, high + sHigh + carry);
    return tag;
  }

  private static long choose(long mask, long whereSet, long otherwise) {
    return whereSet & mask | otherwise & ~mask;
  }

  private static long word(byte[] in, int at) {
    return (long) LONGS.get(in, at);
  }
}
