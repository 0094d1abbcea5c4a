package io.defradb.logging;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Sanitizes untrusted text before it is logged: hides credentials in URLs and truncates long
 * strings. Such text comes from clients, peers and providers.
 */
public final class LogText {
  /** Maximum number of characters logged of a message or value. */
  public static final int CHARS_MAX = 2000;

  private static final String HIDDEN = "***";

  /** User and password of a URL, which end at the last {@code @} before the path. */
  private static final Pattern USER = Pattern.compile("(?<=://)[^/?#\\s\"]*@");

  private static final Pattern PARAMETER =
      Pattern.compile(
          "([?&][\\w.-]*(?:token|secret|passw|api-?_?key|private-?_?key|credential|signature)"
              + "[\\w.-]*=)[^&#\\s\"]+",
          Pattern.CASE_INSENSITIVE);

  private LogText() {}

  /** Returns the sanitized text. Control characters are not escaped yet. */
  public static String of(String text) {
    String shown = text.length() > CHARS_MAX ? shortened(text) : text;
    if (shown.indexOf('@') >= 0 && shown.contains("://")) {
      shown = USER.matcher(shown).replaceAll(HIDDEN + "@");
    }
    if (shown.indexOf('=') >= 0 && (shown.indexOf('?') >= 0 || shown.indexOf('&') >= 0)) {
      shown = PARAMETER.matcher(shown).replaceAll("$1" + HIDDEN);
    }
    return shown;
  }

  /**
   * Returns the first items, as many as fit into one value, followed by the total number if some
   * were omitted.
   */
  public static List<Object> of(Collection<?> items) {
    List<Object> shown = new ArrayList<>();
    int chars = 0;
    for (Object item : items) {
      if (chars > CHARS_MAX) {
        shown.add("… (" + items.size() + " items)");
        break;
      }
      shown.add(
          item instanceof Number || item instanceof Boolean ? item : of(String.valueOf(item)));
      chars += 1 + String.valueOf(shown.get(shown.size() - 1)).length();
    }
    return shown;
  }

  private static String shortened(String text) {
    boolean isPairCut = Character.isHighSurrogate(text.charAt(CHARS_MAX - 1));
    return text.substring(0, isPairCut ? CHARS_MAX - 1 : CHARS_MAX)
        + "… ("
        + text.length()
        + " characters)";
  }
}
