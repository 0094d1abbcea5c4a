package io.defradb.logging;

import io.defradb.text.ControlCharacters;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;

/** Formats a log message with its key-value pairs. */
public final class KeyValueText {
  private KeyValueText() {}

  /** Returns one sanitized line of the form {@code message Key=value Other="two words"}. */
  public static String format(@Nullable String message, @Nullable List<KeyValuePair> pairs) {
    var line = new StringBuilder(ControlCharacters.escape(LogText.of(String.valueOf(message))));
    if (pairs != null) {
      for (KeyValuePair pair : pairs) {
        line.append(' ').append(ControlCharacters.escape(pair.key));
        line.append('=').append(quoted(text(pair.value)));
      }
    }
    return line.toString();
  }

  private static String text(Object value) {
    if (value instanceof Collection<?> items) {
      var list = new StringBuilder("[");
      for (Object item : LogText.of(items)) {
        if (list.length() > 1) {
          list.append(' ');
        }
        list.append(item);
      }
      return list.append(']').toString();
    }
    return LogText.of(String.valueOf(value));
  }

  private static String quoted(String text) {
    if (!text.isEmpty() && isPlain(text)) {
      return text;
    }
    String escaped = text.replace("\\", "\\\\").replace("\"", "\\\"");
    return '"' + ControlCharacters.escape(escaped) + '"';
  }

  private static boolean isPlain(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c <= ' ' || c == '"' || c == '=' || ControlCharacters.contains(c)) {
        return false;
      }
    }
    return true;
  }
}
