package io.defradb.text;

import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the words that spreadsheets in several languages, and people, write for booleans. */
public final class BooleanText {
  private static final Set<String> TRUE =
      Set.of("TRUE", "WAHR", "VRAI", "VERDADERO", "VERDADEIRO", "VERO", "WAAR");
  private static final Set<String> FALSE = Set.of("FALSE", "FALSCH", "FAUX", "FALSO", "ONWAAR");
  private static final Set<String> YES = Set.of("T", "YES", "Y", "ON", "1", "JA", "OUI");
  private static final Set<String> NO = Set.of("F", "NO", "N", "OFF", "0", "NEIN", "NON");

  private BooleanText() {}

  /** Parses a word in any case, and returns {@code null} if it is neither true nor false. */
  public static @Nullable Boolean parse(String text) {
    String word = text.toUpperCase(Locale.ROOT);
    if (TRUE.contains(word) || YES.contains(word)) {
      return true;
    }
    return FALSE.contains(word) || NO.contains(word) ? Boolean.FALSE : null;
  }

  /** Returns whether a program has written a boolean, so that a column's type can be inferred. */
  public static boolean isCertain(String text) {
    return text.equalsIgnoreCase("true")
        || text.equalsIgnoreCase("false")
        || TRUE.contains(text)
        || FALSE.contains(text);
  }
}
