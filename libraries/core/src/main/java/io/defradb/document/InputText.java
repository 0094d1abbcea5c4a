package io.defradb.document;

import io.defradb.text.HalfSurrogates;
import io.defradb.text.Quotation;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Formats the input of a {@link ValueConverter} for error messages, with all digits as given. */
public final class InputText {
  private static final int CHARACTERS_MAX = 200;

  private InputText() {}

  /** Returns the input as JSON, truncated if it is long. */
  public static String excerpt(@Nullable Object input) {
    var out = new StringBuilder();
    append(input, out);
    String text =
        out.length() > CHARACTERS_MAX ? out.substring(0, CHARACTERS_MAX) + "..." : "" + out;
    return HalfSurrogates.escape(text);
  }

  private static void append(@Nullable Object input, StringBuilder out) {
    if (out.length() > CHARACTERS_MAX) {
      return;
    }
    String separator = "";
    if (input instanceof Map<?, ?> members) {
      out.append('{');
      for (Map.Entry<?, ?> member : members.entrySet()) {
        append(member.getKey(), out.append(separator));
        append(member.getValue(), out.append(':'));
        separator = ",";
      }
      out.append('}');
    } else if (input instanceof List<?> items) {
      out.append('[');
      for (Object item : items) {
        append(item, out.append(separator));
        separator = ",";
      }
      out.append(']');
    } else if (input instanceof String text) {
      out.append(Quotation.of(text.substring(0, Math.min(text.length(), CHARACTERS_MAX))));
    } else {
      out.append(input);
    }
  }
}
