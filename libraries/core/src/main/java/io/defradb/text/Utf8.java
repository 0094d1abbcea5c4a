package io.defradb.text;

/** Validates UTF-8 (RFC 3629, section 4): no overlong sequences and no surrogates. */
public final class Utf8 {
  private Utf8() {}

  /** Returns the offset of the first byte that is not part of valid UTF-8, or -1 if all are. */
  public static int firstInvalid(byte[] text) {
    int at = 0;
    while (at < text.length) {
      int width = text[at] >= 0 ? 1 : sequenceBytes(text, at, text.length);
      if (width == 0) {
        return at;
      }
      at += width;
    }
    return -1;
  }

  /** Returns the length of the sequence at {@code at}, two to four bytes; 0 if it is invalid. */
  public static int sequenceBytes(byte[] text, int at, int end) {
    int lead = text[at] & 0xff;
    if (lead >= 0xc2 && lead <= 0xdf) {
      return hasTail(text, at + 1, at + 2, end) ? 2 : 0;
    }
    if (lead >= 0xe0 && lead <= 0xef && at + 1 < end) {
      int second = text[at + 1] & 0xff;
      boolean isForbidden = (lead == 0xe0 && second < 0xa0) || (lead == 0xed && second > 0x9f);
      return !isForbidden && hasTail(text, at + 1, at + 3, end) ? 3 : 0;
    }
    if (lead >= 0xf0 && lead <= 0xf4 && at + 1 < end) {
      int second = text[at + 1] & 0xff;
      boolean isForbidden = (lead == 0xf0 && second < 0x90) || (lead == 0xf4 && second > 0x8f);
      return !isForbidden && hasTail(text, at + 1, at + 4, end) ? 4 : 0;
    }
    return 0;
  }

  private static boolean hasTail(byte[] text, int from, int to, int end) {
    if (to > end) {
      return false;
    }
    for (int i = from; i < to; i++) {
      if ((text[i] & 0xc0) != 0x80) {
        return false;
      }
    }
    return true;
  }
}
