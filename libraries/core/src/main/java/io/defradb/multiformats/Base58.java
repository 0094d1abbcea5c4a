package io.defradb.multiformats;

/**
 * Encodes and decodes base58 with the Bitcoin alphabet (base58btc), without the multibase prefix.
 * Each leading zero byte becomes a digit {@code 1}.
 */
final class Base58 {
  static final String DIGITS = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";

  /** The encoder computes this many digits at once, because peer IDs are encoded often. */
  private static final int GROUP_DIGITS = 5;

  private static final int GROUP_BASE = 58 * 58 * 58 * 58 * 58;

  private Base58() {}

  static String encode(byte[] bytes) {
    int zeros = 0;
    while (zeros < bytes.length && bytes[zeros] == 0) {
      zeros++;
    }
    int[] groups = new int[bytes.length * 8 / 29 + 1]; // a group holds more than 29 bits
    int used = 0;
    for (int i = zeros; i < bytes.length; ) {
      long carry = 0;
      int bits = 0;
      for (; i < bytes.length && bits < Integer.SIZE; bits += Byte.SIZE) {
        carry = carry << Byte.SIZE | (bytes[i++] & 0xff);
      }
      for (int at = 0; at < used || carry != 0; at++) {
        carry += (long) groups[at] << bits;
        groups[at] = (int) (carry % GROUP_BASE);
        carry /= GROUP_BASE;
        used = Math.max(used, at + 1);
      }
    }
    var reversed = new StringBuilder(zeros + used * GROUP_DIGITS);
    for (int at = 0; at < used; at++) {
      int group = groups[at];
      for (int i = 0; at < used - 1 ? i < GROUP_DIGITS : group != 0; i++) {
        reversed.append(DIGITS.charAt(group % 58));
        group /= 58;
      }
    }
    return reversed.append("1".repeat(zeros)).reverse().toString();
  }

  /** Decodes a text; throws {@code INVALID_ARGUMENT}. */
  static byte[] decode(String text) {
    byte[] reversed = new byte[text.length()];
    int used = 0;
    int zeros = 0;
    while (zeros < text.length() && text.charAt(zeros) == '1') {
      zeros++;
    }
    for (int i = zeros; i < text.length(); i++) {
      int carry = DIGITS.indexOf(text.charAt(i));
      if (carry < 0) {
        throw Multibase.malformed();
      }
      for (int at = 0; at < used || carry != 0; at++) {
        carry += 58 * (reversed[at] & 0xff);
        reversed[at] = (byte) carry;
        carry >>= 8;
        used = Math.max(used, at + 1);
      }
    }
    byte[] bytes = new byte[zeros + used];
    for (int i = 0; i < used; i++) {
      bytes[zeros + i] = reversed[used - 1 - i];
    }
    return bytes;
  }
}
