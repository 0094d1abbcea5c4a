package io.defradb.cli.load;

import java.text.Normalizer;
import java.util.Locale;
import java.util.regex.Pattern;

/** Derives names of fields from the names of columns. */
public final class FieldNames {
  private static final Pattern VALID = Pattern.compile("(?!__)[A-Za-z_]\\w*");

  private FieldNames() {}

  /** Returns whether a field or a collection can have this name. */
  public static boolean isValid(String name) {
    return VALID.matcher(name).matches();
  }

  /**
   * Returns a valid name as it is, and joins the words of another: {@code unit price} becomes
   * {@code unitPrice}. The result is not valid if it has letters of other scripts.
   */
  static String derive(String column) {
    if (isValid(column)) {
      return column;
    }
    var name = new StringBuilder();
    for (String word : unaccented(column).split("[^\\p{L}\\p{N}]+", -1)) {
      if (!word.isEmpty()) {
        name.append(name.isEmpty() ? word.charAt(0) : Character.toUpperCase(word.charAt(0)));
        name.append(word, 1, word.length());
      }
    }
    return !name.isEmpty() && Character.isDigit(name.charAt(0)) ? "_" + name : name.toString();
  }

  /** Returns only the letters and digits of a name, in lower case and without accents. */
  static String comparable(String name) {
    return unaccented(name).replaceAll("[^\\p{L}\\p{N}]", "").toLowerCase(Locale.ROOT);
  }

  private static String unaccented(String text) {
    return Normalizer.normalize(text, Normalizer.Form.NFKD)
        .replaceAll("\\p{M}", "")
        .replace("\u00df", "ss");
  }
}
