package io.defradb.sourcehub.chain;

import io.defradb.crypto.PublicKey;
import io.defradb.multiformats.Sha256;
import org.bouncycastle.crypto.digests.RIPEMD160Digest;

/** Derives the address of a Cosmos account: the hash of its public key, in Bech32 (BIP 173). */
final class AccountAddress {
  private static final String ALPHABET = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
  private static final int[] GENERATOR = {
    0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3
  };
  private static final int CHECKSUM_DIGITS = 6;

  private AccountAddress() {}

  static String of(String prefix, PublicKey key) {
    var address = new StringBuilder(prefix).append('1');
    int checksum = 1;
    for (int i = 0; i < prefix.length(); i++) {
      checksum = step(checksum, prefix.charAt(i) >> 5);
    }
    checksum = step(checksum, 0);
    for (int i = 0; i < prefix.length(); i++) {
      checksum = step(checksum, prefix.charAt(i) & 31);
    }
    int bits = 0;
    int count = 0;
    for (byte next : hash(key)) { // 160 bits need no padding
      bits = bits << 8 | (next & 0xff);
      for (count += 8; count >= 5; count -= 5) {
        int digit = bits >> (count - 5) & 31;
        address.append(ALPHABET.charAt(digit));
        checksum = step(checksum, digit);
      }
    }
    for (int i = 0; i < CHECKSUM_DIGITS; i++) {
      checksum = step(checksum, 0);
    }
    for (int i = CHECKSUM_DIGITS - 1; i >= 0; i--) {
      address.append(ALPHABET.charAt((checksum ^ 1) >> (5 * i) & 31));
    }
    return address.toString();
  }

  private static byte[] hash(PublicKey key) {
    byte[] inner = Sha256.hash(key.raw().toArray());
    var digest = new RIPEMD160Digest();
    digest.update(inner, 0, inner.length);
    byte[] hash = new byte[digest.getDigestSize()];
    digest.doFinal(hash, 0);
    return hash;
  }

  private static int step(int checksum, int digit) {
    int next = (checksum & 0x1ffffff) << 5 ^ digit;
    for (int i = 0; i < GENERATOR.length; i++) {
      next ^= (checksum >> (25 + i) & 1) * GENERATOR[i];
    }
    return next;
  }
}
