package io.defradb.connect.sink.settings;

import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The text encodings (hex, Base64, URL-safe Base64) in which the Kafka sink accepts binary values,
 * named as in Debezium.
 */
public enum BinaryText {
  HEX {
    @Override
    public String toHex(String text) {
      if (!DIGITS.matcher(text).matches()) {
        throw new IllegalArgumentException("not hexadecimal");
      }
      return text;
    }
  },
  BASE64 {
    @Override
    public String toHex(String text) {
      return HexFormat.of().formatHex(Base64.getDecoder().decode(text));
    }
  },
  BASE64_URL_SAFE {
    @Override
    public String toHex(String text) {
      return HexFormat.of().formatHex(Base64.getUrlDecoder().decode(text));
    }
  };

  /** Matches hexadecimal digits. The node accepts an odd number of them, too. */
  private static final Pattern DIGITS = Pattern.compile("[0-9a-fA-F]*");

  /**
   * @param word value of the setting
   */
  static BinaryText of(String word) {
    return valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  /**
   * Converts a text to hexadecimal.
   *
   * @throws IllegalArgumentException if the text does not have this encoding
   */
  public abstract String toHex(String text);
}
