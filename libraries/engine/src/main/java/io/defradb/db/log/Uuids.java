package io.defradb.db.log;

import io.defradb.document.DocId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Converts between a DocID and the 16 bytes of its UUID. */
public final class Uuids {
  public static final int BYTES = 16;

  /** The text before the UUID in a DocID. */
  public static final String PREFIX = "bae-";

  private static final int TEXT_CHARS = 40;
  private static final int[] DASHES = {12, 17, 22, 27};

  /** The positions of the two digits of each byte. */
  private static final int[] PAIRS = {4, 6, 8, 10, 13, 15, 18, 20, 23, 25, 28, 30, 32, 34, 36, 38};

  /** The values of lower-case hexadecimal digits. Comparisons of random digits are much slower. */
  private static final int[] DIGITS = new int[128];

  static {
    Arrays.setAll(DIGITS, "0123456789abcdef"::indexOf);
  }

  private Uuids() {}

  /** Returns the bytes of a DocID, or {@code null} if it is not in canonical form. */
  public static byte @Nullable [] of(DocId docId) {
    String text = docId.text();
    if (text.length() != TEXT_CHARS || !text.startsWith(PREFIX)) {
      return null;
    }
    byte[] uuid = new byte[BYTES];
    int invalid = 0;
    for (int i = 0; i < BYTES; i++) {
      int value = digit(text.charAt(PAIRS[i])) << 4 | digit(text.charAt(PAIRS[i] + 1));
      invalid |= value;
      uuid[i] = (byte) value;
    }
    for (int dash : DASHES) {
      invalid |= text.charAt(dash) == '-' ? 0 : -1;
    }
    return invalid < 0 ? null : uuid;
  }

  private static int digit(char c) {
    return c < DIGITS.length ? DIGITS[c] : -1;
  }

  public static DocId docId(byte[] bytes, int offset) {
    ByteBuffer uuid = ByteBuffer.wrap(bytes, offset, BYTES);
    return docId(new UUID(uuid.getLong(), uuid.getLong()));
  }

  public static DocId docId(UUID uuid) {
    return new DocId(PREFIX + uuid);
  }
}
