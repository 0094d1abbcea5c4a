package io.defradb.document;

import java.util.Comparator;

/**
 * A string comparator in UTF-8 byte order, which sorts the keys of maps when document values are
 * encoded. This is the order of code points, not of Java's chars.
 */
public enum Utf8Order implements Comparator<String> {
  INSTANCE;

  @Override
  public int compare(String a, String b) {
    int shorter = Math.min(a.length(), b.length());
    for (int i = 0; i < shorter; i++) {
      char x = a.charAt(i);
      char y = b.charAt(i);
      if (x != y) {
        boolean areBothSurrogates = Character.isSurrogate(x) == Character.isSurrogate(y);
        return areBothSurrogates ? Character.compare(x, y) : Character.isSurrogate(x) ? 1 : -1;
      }
    }
    return Integer.compare(a.length(), b.length());
  }
}
