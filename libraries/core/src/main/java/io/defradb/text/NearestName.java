package io.defradb.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Finds the known name with the smallest edit distance to a mistyped one, for "did you mean" hints.
 */
public final class NearestName {
  private static final int SHOWN_CHARS_MAX = 100;

  private NearestName() {}

  /**
   * Returns the message for an unknown name, with the nearest known name or else all of them.
   *
   * @param kind what the names stand for, such as {@code field}
   * @param prefix the path that leads to the name
   */
  public static String unknown(String kind, String prefix, String given, List<String> known) {
    String shown = given.substring(0, Math.min(given.length(), SHOWN_CHARS_MAX));
    List<String> folded = known.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
    String remedy =
        of(shown.toLowerCase(Locale.ROOT), folded)
            .map(name -> "did you mean " + known.get(folded.indexOf(name)) + "?")
            .orElse(known.isEmpty() ? "omit it" : "use " + String.join(", ", known));
    return "unknown " + kind + " " + Quotation.of(prefix + shown) + "; " + remedy;
  }

  /**
   * Returns the known name with the fewest edits from {@code given}, at most a third of its length.
   * Ties are decided by name.
   */
  public static Optional<String> of(String given, Collection<String> known) {
    return known.stream()
        .filter(name -> distance(given, name) <= Math.max(1, given.length() / 3))
        .min(
            Comparator.<String>comparingInt(name -> distance(given, name))
                .thenComparing(Comparator.naturalOrder()));
  }

  /** Returns the Levenshtein distance: inserts, deletes and replacements of one character. */
  public static int distance(String a, String b) {
    int[] previous = new int[b.length() + 1];
    int[] current = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      previous[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      current[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int replaced = previous[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        current[j] = Math.min(replaced, 1 + Math.min(previous[j], current[j - 1]));
      }
      int[] done = previous;
      previous = current;
      current = done;
    }
    return previous[b.length()];
  }
}
