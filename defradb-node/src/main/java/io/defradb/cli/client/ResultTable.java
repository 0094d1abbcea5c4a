package io.defradb.cli.client;

import io.defradb.cli.cell.JsonInput;
import io.defradb.cli.command.Console;
import io.defradb.document.JsonText;
import io.defradb.document.NumberLiteral;
import io.defradb.text.ControlCharacters;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Prints a JSON response as aligned tables, for {@code --output table}. Control characters are
 * escaped, also in a pipe. Null is an empty cell, and nested values stay JSON.
 */
final class ResultTable {
  /** A longer cell is printed completely, but does not widen the other rows. */
  private static final int PADDED_WIDTH_MAX = 60;

  private final Console console;

  ResultTable(Console console) {
    this.console = console;
  }

  void print(byte[] json) {
    Object response = json.length == 0 ? null : JsonText.parse(json);
    if (response instanceof Map<?, ?> object
        && !object.isEmpty()
        && Set.of("data", "errors", "extensions").containsAll(object.keySet())
        && (object.get("data") instanceof Map || object.get("errors") instanceof List)) {
      printGraphql(object);
    } else if (response != null) {
      printRows(response, "value");
    }
  }

  private void printGraphql(Map<?, ?> response) {
    for (Object error : JsonInput.items(response.get("errors"))) {
      console.err().println("Error: " + cell(JsonInput.get(error, "message")));
    }
    if (!(response.get("data") instanceof Map<?, ?> data)) {
      return;
    }
    String gap = "";
    for (Map.Entry<?, ?> selection : data.entrySet()) {
      String name = cell(selection.getKey());
      if (data.size() > 1) {
        console.out().print(gap + (selection.getValue() instanceof List ? name + ":\n" : ""));
        gap = "\n";
      }
      printRows(selection.getValue(), name);
    }
  }

  /**
   * Prints a list with a row for each item, and another value as one row.
   *
   * @param name the heading of values that are not objects
   */
  private void printRows(@Nullable Object value, String name) {
    List<@Nullable Object> rows = new ArrayList<>(JsonInput.items(value));
    if (!(value instanceof List)) {
      rows.add(value);
    }
    Set<String> names = new LinkedHashSet<>();
    for (Object row : rows) {
      if (row instanceof Map<?, ?> object) {
        object.keySet().forEach(key -> names.add(String.valueOf(key)));
      } else {
        names.add(name);
      }
    }
    List<List<@Nullable Object>> values = new ArrayList<>();
    values.add(new ArrayList<>(names));
    for (Object row : rows) {
      List<@Nullable Object> cells = new ArrayList<>();
      for (String column : names) {
        cells.add(
            row instanceof Map ? JsonInput.get(row, column) : column.equals(name) ? row : null);
      }
      values.add(cells);
    }
    if (!names.isEmpty()) {
      printAligned(values);
    }
    if (value instanceof List) {
      console.out().println("(" + rows.size() + (rows.size() == 1 ? " row)" : " rows)"));
    }
  }

  /** Prints the heading, a rule and the other rows. Numbers are aligned to the right. */
  private void printAligned(List<List<@Nullable Object>> rows) {
    int[] widths = new int[rows.get(0).size()];
    for (List<@Nullable Object> row : rows) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], Math.min(PADDED_WIDTH_MAX, width(cell(row.get(i)))));
      }
    }
    var rule = new StringJoiner("-+-");
    for (int width : widths) {
      rule.add("-".repeat(width));
    }
    for (int at = 0; at < rows.size(); at++) {
      var line = new StringJoiner(" | ");
      for (int i = 0; i < widths.length; i++) {
        Object value = rows.get(at).get(i);
        String cell = cell(value);
        String padding = " ".repeat(Math.max(0, widths[i] - width(cell)));
        line.add(value instanceof NumberLiteral ? padding + cell : cell + padding);
      }
      console.out().print(line.toString().stripTrailing() + "\n" + (at == 0 ? rule + "\n" : ""));
    }
  }

  private static String cell(@Nullable Object value) {
    if (value == null) {
      return "";
    }
    return ControlCharacters.escape(
        value instanceof String text && !text.isBlank() ? text : JsonInput.print(value));
  }

  /** Returns the number of columns that a terminal uses for a text. */
  private static int width(String text) {
    return text.codePoints().map(ResultTable::width).sum();
  }

  private static int width(int c) {
    int type = Character.getType(c);
    if (type == Character.NON_SPACING_MARK || type == Character.FORMAT) {
      return 0;
    }
    boolean isWide =
        (c >= 0x1100 && c <= 0x115f) // Hangul initials
            || (c >= 0x2e80 && c <= 0xa4cf) // Chinese and Japanese
            || (c >= 0xac00 && c <= 0xd7a3) // Hangul syllables
            || (c >= 0xf900 && c <= 0xfaff) // compatibility ideographs
            || (c >= 0xff01 && c <= 0xff60) // full-width forms
            || (c >= 0x1f300 && c <= 0x3fffd); // emoji and rare ideographs
    return isWide ? 2 : 1;
  }
}
