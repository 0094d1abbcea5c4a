package io.defradb.crypto;

import java.nio.ByteBuffer;

/**
 * Derives keys from passwords with PBKDF2-HMAC-SHA512 (RFC 8018, section 5.2; FIPS 180-4). A key is
 * at most as long as one hash.
 *
 * <p>A node opens three keys at each start, before any code is compiled. {@code
 * docs/decisions/0022-key-derivation-at-the-start.md} explains this implementation.
 */
public final class Pbkdf2 {
  public static final int KEY_BYTES_MAX = 64;

  private static final int BLOCK_BYTES = 128;
  private static final int BLOCK_WORDS = 16;
  private static final int HASH_WORDS = 8;
  private static final int ROUNDS = 80;
  private static final int LENGTH_BYTES = 16;
  private static final long END_OF_MESSAGE = 1L << 63;
  private static final byte INNER = 0x36;
  private static final byte OUTER = 0x5c;

  private static final long[] INITIAL = {
    0x6a09e667f3bcc908L, 0xbb67ae8584caa73bL, 0x3c6ef372fe94f82bL, 0xa54ff53a5f1d36f1L,
    0x510e527fade682d1L, 0x9b05688c2b3e6c1fL, 0x1f83d9abfb41bd6bL, 0x5be0cd19137e2179L,
  };

  private static final long[] ROUND_CONSTANTS = {
    0x428a2f98d728ae22L, 0x7137449123ef65cdL, 0xb5c0fbcfec4d3b2fL, 0xe9b5dba58189dbbcL,
    0x3956c25bf348b538L, 0x59f111f1b605d019L, 0x923f82a4af194f9bL, 0xab1c5ed5da6d8118L,
    0xd807aa98a3030242L, 0x12835b0145706fbeL, 0x243185be4ee4b28cL, 0x550c7dc3d5ffb4e2L,
    0x72be5d74f27b896fL, 0x80deb1fe3b1696b1L, 0x9bdc06a725c71235L, 0xc19bf174cf692694L,
    0xe49b69c19ef14ad2L, 0xefbe4786384f25e3L, 0x0fc19dc68b8cd5b5L, 0x240ca1cc77ac9c65L,
    0x2de92c6f592b0275L, 0x4a7484aa6ea6e483L, 0x5cb0a9dcbd41fbd4L, 0x76f988da831153b5L,
    0x983e5152ee66dfabL, 0xa831c66d2db43210L, 0xb00327c898fb213fL, 0xbf597fc7beef0ee4L,
    0xc6e00bf33da88fc2L, 0xd5a79147930aa725L, 0x06ca6351e003826fL, 0x142929670a0e6e70L,
    0x27b70a8546d22ffcL, 0x2e1b21385c26c926L, 0x4d2c6dfc5ac42aedL, 0x53380d139d95b3dfL,
    0x650a73548baf63deL, 0x766a0abb3c77b2a8L, 0x81c2c92e47edaee6L, 0x92722c851482353bL,
    0xa2bfe8a14cf10364L, 0xa81a664bbc423001L, 0xc24b8b70d0f89791L, 0xc76c51a30654be30L,
    0xd192e819d6ef5218L, 0xd69906245565a910L, 0xf40e35855771202aL, 0x106aa07032bbd1b8L,
    0x19a4c116b8d2d0c8L, 0x1e376c085141ab53L, 0x2748774cdf8eeb99L, 0x34b0bcb5e19b48a8L,
    0x391c0cb3c5c95a63L, 0x4ed8aa4ae3418acbL, 0x5b9cca4f7763e373L, 0x682e6ff3d6b2b8a3L,
    0x748f82ee5defb2fcL, 0x78a5636f43172f60L, 0x84c87814a1f0ab72L, 0x8cc702081a6439ecL,
    0x90befffa23631e28L, 0xa4506cebde82bde9L, 0xbef9a3f7b2c67915L, 0xc67178f2e372532bL,
    0xca273eceea26619cL, 0xd186b8c721c0c207L, 0xeada7dd6cde0eb1eL, 0xf57d4f7fee6ed178L,
    0x06f067aa72176fbaL, 0x0a637dc5a2c898a6L, 0x113f9804bef90daeL, 0x1b710b35131c471bL,
    0x28db77f523047d84L, 0x32caab7b40c72493L, 0x3c9ebe0a15c9bebcL, 0x431d67c49c100d4cL,
    0x4cc5d4becb3e42b6L, 0x597f299cfc657e2aL, 0x5fcb6fab3ad6faecL, 0x6c44198c4a475817L,
  };

  private Pbkdf2() {}

  /**
   * Derives a key.
   *
   * @param iterations number of iterations, at least 1
   * @param keyBytes length of the key, 1 to {@value #KEY_BYTES_MAX}
   */
  public static byte[] derive(byte[] password, byte[] salt, int iterations, int keyBytes) {
    if (iterations < 1 || keyBytes < 1 || keyBytes > KEY_BYTES_MAX) {
      throw new IllegalArgumentException(iterations + " iterations for " + keyBytes + " bytes");
    }
    long[] schedule = new long[ROUNDS];
    byte[] key = password.length > BLOCK_BYTES ? hash(password, schedule) : password;
    long[] inner = keyed(key, INNER, schedule);
    long[] outer = keyed(key, OUTER, schedule);

    byte[] first = ByteBuffer.allocate(salt.length + Integer.BYTES).put(salt).putInt(1).array();
    long[] hash = inner.clone();
    absorb(hash, first, BLOCK_BYTES, schedule);
    long[] sum = new long[HASH_WORDS];
    for (int i = 1; ; i++) {
      rehash(outer, hash, schedule);
      for (int word = 0; word < HASH_WORDS; word++) {
        sum[word] ^= hash[word];
      }
      if (i == iterations) {
        return bytes(sum, keyBytes);
      }
      rehash(inner, hash, schedule);
    }
  }

  private static byte[] hash(byte[] message, long[] schedule) {
    long[] hash = INITIAL.clone();
    absorb(hash, message, 0, schedule);
    return bytes(hash, KEY_BYTES_MAX);
  }

  /** Returns the hash state after the padded key, with which all messages under that key start. */
  private static long[] keyed(byte[] key, byte pad, long[] schedule) {
    var block = ByteBuffer.allocate(BLOCK_BYTES);
    for (int i = 0; i < BLOCK_BYTES; i++) {
      block.put((byte) (pad ^ (i < key.length ? key[i] : 0)));
    }
    long[] hash = INITIAL.clone();
    compress(hash, block.flip(), schedule);
    return hash;
  }

  /**
   * Hashes the last part of a message with its padding.
   *
   * @param before number of bytes hashed before
   */
  private static void absorb(long[] hash, byte[] message, int before, long[] schedule) {
    int blocks = (message.length + 1 + LENGTH_BYTES + BLOCK_BYTES - 1) / BLOCK_BYTES;
    var padded = ByteBuffer.allocate(blocks * BLOCK_BYTES).put(message).put((byte) 0x80);
    padded.putLong(padded.capacity() - Long.BYTES, Byte.SIZE * ((long) before + message.length));
    padded.rewind();
    while (padded.hasRemaining()) {
      compress(hash, padded, schedule);
    }
  }

  private static void compress(long[] hash, ByteBuffer block, long[] schedule) {
    for (int i = 0; i < BLOCK_WORDS; i++) {
      schedule[i] = block.getLong();
    }
    compress(hash, schedule);
  }

  /** Hashes a hash: {@code hash} is the message on entry and the result on return. */
  private static void rehash(long[] keyed, long[] hash, long[] schedule) {
    for (int i = 0; i < HASH_WORDS; i++) {
      schedule[i] = hash[i];
      schedule[i + HASH_WORDS] = 0;
      hash[i] = keyed[i];
    }
    schedule[HASH_WORDS] = END_OF_MESSAGE;
    schedule[BLOCK_WORDS - 1] = Byte.SIZE * (BLOCK_BYTES + KEY_BYTES_MAX);
    compress(hash, schedule);
  }

  /**
   * Hashes one block, which is in the first words of the schedule. Rotations are written as shifts,
   * because the JVM would count each call of {@link Long#rotateRight} during a start.
   */
  private static void compress(long[] hash, long[] schedule) {
    for (int i = BLOCK_WORDS; i < ROUNDS; i++) {
      long near = schedule[i - 15];
      long far = schedule[i - 2];
      schedule[i] =
          schedule[i - 16]
              + schedule[i - 7]
              + ((near >>> 1 | near << 63) ^ (near >>> 8 | near << 56) ^ near >>> 7)
              + ((far >>> 19 | far << 45) ^ (far >>> 61 | far << 3) ^ far >>> 6);
    }
    long a = hash[0];
    long b = hash[1];
    long c = hash[2];
    long d = hash[3];
    long e = hash[4];
    long f = hash[5];
    long g = hash[6];
    long h = hash[7];
    for (int i = 0; i < ROUNDS; i++) {
      long chosen = g ^ e & (f ^ g);
      long majority = a & b | c & (a | b);
      long turnedE = (e >>> 14 | e << 50) ^ (e >>> 18 | e << 46) ^ (e >>> 41 | e << 23);
      long turnedA = (a >>> 28 | a << 36) ^ (a >>> 34 | a << 30) ^ (a >>> 39 | a << 25);
      long next = h + turnedE + chosen + ROUND_CONSTANTS[i] + schedule[i];
      h = g;
      g = f;
      f = e;
      e = d + next;
      d = c;
      c = b;
      b = a;
      a = next + turnedA + majority;
    }
    hash[0] += a;
    hash[1] += b;
    hash[2] += c;
    hash[3] += d;
    hash[4] += e;
    hash[5] += f;
    hash[6] += g;
    hash[7] += h;
  }

  private static byte[] bytes(long[] words, int length) {
    var buffer = ByteBuffer.allocate(KEY_BYTES_MAX);
    for (long word : words) {
      buffer.putLong(word);
    }
    byte[] bytes = new byte[length];
    buffer.flip().get(bytes);
    return bytes;
  }
}
