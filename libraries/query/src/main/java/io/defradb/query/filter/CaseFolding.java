package io.defradb.query.filter;

import java.util.Locale;

/**
 * Removes differences of case from a text, for the query filter operator {@code _ilike}. It is
 * Unicode's full case folding, so {@code ß} equals {@code SS}, and {@code ς} equals {@code Σ}.
 * Unlike {@link String#toLowerCase}, it folds a letter the same wherever it stands, so a part of a
 * text still matches the whole. {@code İ} folds to {@code i}; the constants differ only in {@code
 * I}.
 */
enum CaseFolding {
  /** Folds {@code I} to {@code i}. */
  DEFAULT('i'),
  /** Folds {@code I} to the dotless {@code ı}, as Turkish and Azerbaijani do. */
  TURKIC(CaseFolding.DOTLESS_I);

  private static final char DOTLESS_I = 'ı';
  private static final char DOT_ABOVE = '\u0307';
  private static final int ASCII_END = 0x80;

  private final char foldedCapitalI;

  CaseFolding(char foldedCapitalI) {
    this.foldedCapitalI = foldedCapitalI;
  }

  /** Returns whether the text has a letter that only {@link #TURKIC} pairs with a capital. */
  static boolean hasDotlessI(String text) {
    return text.indexOf(DOTLESS_I) >= 0;
  }

  String fold(String text) {
    var folded = new StringBuilder(text.length());
    int position = 0;
    while (position < text.length()) {
      int letter = text.codePointAt(position);
      position += Character.charCount(letter);
      boolean isDotNext = position < text.length() && text.charAt(position) == DOT_ABOVE;
      if (isDotNext && (letter == 'I' || letter == 'i')) { // İ, decomposed or in lower case
        folded.append('i');
        position++;
      } else if (letter == 'I') {
        folded.append(foldedCapitalI);
      } else {
        append(Character.toLowerCase(letter), folded);
      }
    }
    return folded.toString();
  }

  /** Appends a letter by way of its capitals, which join variants and expand ligatures. */
  private static void append(int lowerCase, StringBuilder folded) {
    if (lowerCase < ASCII_END || lowerCase == DOTLESS_I || !Character.isLowerCase(lowerCase)) {
      folded.appendCodePoint(lowerCase);
      return;
    }
    String capitals = Character.toString(lowerCase).toUpperCase(Locale.ROOT);
    int position = 0;
    while (position < capitals.length()) {
      int capital = capitals.codePointAt(position);
      position += Character.charCount(capital);
      folded.appendCodePoint(Character.toLowerCase(capital));
    }
  }
}
