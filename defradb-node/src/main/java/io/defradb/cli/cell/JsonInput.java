package io.defradb.cli.cell;

import io.defradb.document.JsonText;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** Navigates and prints the trees of {@link JsonText}, whose numbers keep their digits. */
public final class JsonInput {
  private JsonInput() {}

  /** Returns a field of an object; {@code null} if it is missing or the tree is not an object. */
  public static @Nullable Object get(@Nullable Object tree, String name) {
    return tree instanceof Map<?, ?> object ? object.get(name) : null;
  }

  /** Returns the items of an array; none for another value. */
  public static List<?> items(@Nullable Object tree) {
    return tree instanceof List<?> array ? array : List.of();
  }

  /** Returns a tree as JSON on one line. */
  public static String print(@Nullable Object tree) {
    if (tree instanceof Map<?, ?> object) {
      var text = new StringJoiner(",", "{", "}");
      object.forEach((name, value) -> text.add(print(name) + ":" + print(value)));
      return text.toString();
    }
    if (tree instanceof List<?> array) {
      var text = new StringJoiner(",", "[", "]");
      array.forEach(item -> text.add(print(item)));
      return text.toString();
    }
    return tree instanceof String text ? quoted(text) : String.valueOf(tree);
  }

  /** Returns a text as a JSON string. */
  public static String quoted(String value) {
    var text = new StringBuilder(value.length() + 16).append('"');
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      switch (c) {
        case '"' -> text.append("\\\"");
        case '\\' -> text.append("\\\\");
        case '\n' -> text.append("\\n");
        case '\r' -> text.append("\\r");
        case '\t' -> text.append("\\t");
        default -> {
          if (c < ' ') {
            text.append(String.format("\\u%04x", (int) c));
          } else {
            text.append(c);
          }
        }
      }
    }
    return text.append('"').toString();
  }
}
