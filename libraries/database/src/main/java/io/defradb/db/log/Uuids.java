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
    int at = 0;
    for (int i = PREFIX.length(); i < TEXT_CHARS; i++) {
      boolean isDash = i == 12 || i == 17 || i == 22 || i == 27;
      char c = text.charAt(i);
      if (isDash) {
        if (c != '-') {
          return null;
        }
        continue;
      }
      int digit = c < DIGITS.length ? DIGITS[c] : -1;
      if (digit < 0) {
        return null;
      }
      uuid[at >> 1] = (byte) (uuid[at >> 1] << 4 | digit);
      at++;
    }
    return uuid;
  }

  public static DocId docId(byte[] bytes, int offset) {
    ByteBuffer uuid = ByteBuffer.wrap(bytes, offset, BYTES);
    return docId(new UUID(uuid.getLong(), uuid.getLong()));
  }

  public static DocId docId(UUID uuid) {
    return new DocId(PREFIX + uuid);
  }
}
