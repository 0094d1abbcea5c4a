package io.defradb.crypto;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.HexFormat;

/**
 * Decodes cryptographic keys that users enter in hexadecimal. The error messages are the Go node's.
 */
public final class HexText {
  private HexText() {}

  /** Thrown for invalid digits. */
  public static final class InvalidHexException extends DefraException {
    private static final long serialVersionUID = 1L;

    InvalidHexException(String text) {
      super(ErrorCode.INVALID_KEY, text);
    }
  }

  /**
   * Parses digits of any case. Throws {@link InvalidHexException} for the first invalid character
   * or, without one, for an odd number of digits.
   */
  public static byte[] parse(String hex) {
    for (int i = 0; i < hex.length(); i++) {
      if (!HexFormat.isHexDigit(hex.charAt(i))) {
        int wrong = hex.codePointAt(i);
        throw new InvalidHexException(
            String.format(
                "encoding/hex: invalid byte: U+%04X '%s'", wrong, Character.toString(wrong)));
      }
    }
    if (hex.length() % 2 != 0) {
      throw new InvalidHexException("encoding/hex: odd length hex string");
    }
    return HexFormat.of().parseHex(hex);
  }
}
