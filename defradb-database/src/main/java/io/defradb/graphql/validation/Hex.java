package io.defradb.graphql.validation;

/**
 * Checks that a value of the GraphQL scalar {@code Blob} consists of one or more hexadecimal
 * digits, in upper or lower case. Their number may be odd.
 */
public final class Hex {
  private Hex() {}

  public static boolean isHex(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean isDigit = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F');
      if (!isDigit) {
        return false;
      }
    }
    return !text.isEmpty();
  }
}
